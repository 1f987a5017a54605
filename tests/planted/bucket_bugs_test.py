#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Each planted bug of tiered storage, moves between disks, queues and mirrors fails a test."""

import os
import subprocess
import unittest

# As in bug_from_environment.h.
HAS_NO_BUGS = 77
OF_UPKEEP = {
    "tiering: a superseded cluster goes on": "DeletesNothingAfterARestoreHasBegun",
    "tiering: the sweep ignores the floor": "KeepsAnUploadThatIsNotCommittedYet",
    "tiering: a deposed leader's objects stay": "DeletesTheUploadsOfADeposedLeader*",
    "tiering: a deleted topic stays in the bucket": "DeletesADeletedTopic*",
    "tiering: the sweep goes on without the manifest": "*WhoseManifestIsDamaged",
    "tiering: the sweep ignores a newer backup": "DeletesNothingWhileTheBucketHasANewerBackup",
    "tiering: the sweep uses a newer image than the backup": "*KeepsTheNewestBackupComplete",
    "tiering: compaction reuses the name of what it replaces": "KeepsTheLastValueOfEachKey*",
    "tiering: a replacement drops its neighbour": "KeepsTheLastValueOfEachKey*",
    "tiering: the scrub reports a replaced object": "DoesNotReportObjectsThatWereDroppedMeanwhile",
    "tiering: a tombstone leaves the bucket before the replicas are clean": "KeepsATombstoneUntil*",
    "tiering: an aborted transaction outlives its marker": "RemovesAnAbortedTransaction*",
    "tier: an abort beyond the remote end is trusted": "*WhereAnAbortMarkerWasLost",
}
OF_REPLICAS = {
    "tier: local retention passes the remote end": "LocalRetentionDeletesOnlyWhatIsUploaded",
    "tier: a deletion is not committed": "ADeletionWaitsForItsCommit",
    "tier: a leader behind the bucket does not restart": "AShorterLogRestartsBeforeItLeads",
    "tier: a restarted leader forgets producers": "AShorterLogRestartsBeforeItLeads",
    "tier: a log that differs from the bucket leads": "ALongerLogThatDiffersRestarts*",
    "tier: a follower that differs from the bucket is accepted": "AFollowerThatDiffers*",
    "tier: a restarted follower forgets producers": "AFollowerRestartsAtTheRemoteEnd*",
    "tier: tombstones go before the bucket is compacted": "TombstonesStayUntilTheBucket*",
    "move: the replica serves during the switch": "AnOnlyReplicaMovesWhileItServes",
}
OF_READERS = {
    "tier: a fetch in a gap finds nothing": "GoesOnAfterAGap",
    "tier: downloaded records are not verified": "NeverServesADamagedBlockAndReportsIt",
}
OF_FETCHES = {
    "tier: a failed remote read is out of range": "AnswersWithARetriableErrorWhileTheBucketFails",
    "tier: remote reads omit aborted transactions": "NamesAbortedTransactionsInTheBucket",
    "tier: a fetch downloads one partition": "DownloadsThePartitionsOfAFetchInParallel",
    "tier: local partitions wait for the bucket": "DoesNotDelayLocalPartitionsForTheBucket",
    "tier: a share group starts at the local start": "DeliversEveryRecordAfterAnOutageOfTheBucket",
    "share: an unreadable record stops the rest": "DeliversNewRecordsWhileTheBucketFails",
}
OF_RESTORES = {
    "tier: a backup skips an unavailable coordinator": "HasTheOffsetsOfACoordinator*",
    "tier: restored offsets lie beyond the end": "CutsOffsetsToWhatWasUploaded",
    "restore: the remote end is the restore point": "HasAllOfATransactionThatOverlaps*",
    "restore: open transactions count as committed": "HasAllOfATransactionThatOverlaps*",
    "restore: commits go on during a restore point": "LeavesAnExactlyOnceApplicationExact",
    "restore: the log start passes the restore point": "AreNotBelowTheLogStart",
    "restore: open transactions get no markers": "EndsAnOpenTransactionWithAMarker",
    "tiering: the sweep spares only the newest backup": "AreAllCompleteWhileRecordsAreDeleted",
    "restore: a route gets a new producer": "OfARouteRepeatNoCopy",
    "restore: a queue has only its start offsets": "OfAQueueHaveWhatItFinished*",
    "tier: backups are compared by their index": "CanBeRestoredHoweverLong*",
}
OF_UPLOADS = {
    "tier: retention counts uploaded bytes twice": "RetentionBytesCountsEachOffsetOnce*",
    "tier: a name is used twice": "UsesEachNameOnce*",
    "tier: the floor passes uploads in flight": "KeepsTheFloorBelowAnUploadInFlight",
    "tier: an object is committed before it is uploaded": "KeepsTheFloorBelowAnUploadInFlight",
    "tier: a new leader forgets pending records": "ANewLeaderKnowsHowLongRecordsHaveWaited",
    "tier: a failed upload is not retried": "KeepsRecordsAndSaysWhy*",
    "tier: uploads pass the last stable offset": "StopsAtAnOpenTransaction*",
    "tier: aborted transactions are not indexed": "StopsAtAnOpenTransaction*",
    "tier: a tombstone's time starts on disk": "ATombstonesTimeDoesNotStartOnDisk*",
    "tier: the last good copy is deleted": "KeepsTheLastCopyUntil*",
    "tier: a lost manifest is not rebuilt": "GivesUpOnlyTheObjectThatWasLost*",
    "tier: a gap is not looked for in the bucket": "IsClosedWithTheObjects*",
    "tier: turning off does not download": "DeletionKeepsWhatTheLeaderHasOnDisk*",
}
OF_COMMITS = {"tier: a deposed leader commits": "*RefusesADeposedLeader"}
OF_QUEUES = {
    "share: an added partition starts at its end": "DeliversWhatIsProducedToAnAdded*",
    "queues: only a fetch loads a partition": "WritesDeadLettersAfterAFailoverWithoutAFetch",
    "queues: an append is built anew after a time-out": "WritesOneCopyAfterTimeOuts",
    "share: a new leader forgets the planned dead letters": "WritesEachDeadLetterOnceWhen*",
    "share: copies are not compressed": "CompressesDeadLettersAndRedrivenRecords",
    "share: a last delivery has company": "LetsAPoisonRecordTakeNoOtherAlong",
    "share: sends whole batches": "SendsLessThanTwiceWhatAnOrderedQueueDelivers",
    "share: waiting records have no memory budget": "KeepsTheWaitingRecordsOfANode*",
}
OF_MIRRORS = {
    "mirror: a mirrored topic is writable": "RefusesProducers",
    "mirror: a recreated topic is copied on": "ARecreatedTopicIsCopiedOnlyAfter*",
    "mirror: an active group is overwritten": "AnActiveGroupIsNotRewound",
    "mirror: epochs are not compared": "ATruncatedLogIsNoticedAfterItHasGrownAgain",
    "mirror: expired offsets are passed over": "RetentionStopsTheCopyUntilItMaySkip",
    "mirror: failback trusts an equal epoch": "ComparesRecordsWhereBothSides*",
    "mirror: open transactions are not aborted": "NoTransactionHangsAfterAFailover",
    "mirror: producers are not reset": "CollidingProducerIds*",
    "mirror: promotion does not wait for the lag": "WaitsForRecordsThatAreNotCopiedYet",
    "mirror: promotion leaves a new topic behind": "PromotesATopicThatIsYounger*",
    "mirror: a partial copy is verified": "VerifiesOnlyACompleteCopy",
    "mirror: a failback's preview omits a transaction": "ListsACommittedTransaction*",
}
FOUND_BY = [
    *(("tests/mirroring/mirroring_test", *found) for found in OF_MIRRORS.items()),
    *(("tests/queues/guarantees_test", *found) for found in OF_QUEUES.items()),
    *(("controller/features/tiering/core/decisions_test", *found) for found in OF_COMMITS.items()),
    *(("tests/tiering/tiering_test", *found) for found in OF_UPLOADS.items()),
    *(("tests/cluster/restore_test", *found) for found in OF_RESTORES.items()),
    *(("storage/features/tiering/read/read_test", *found) for found in OF_READERS.items()),
    *(("tests/tiering/reading/reading_test", *found) for found in OF_FETCHES.items()),
    *(("tests/tiering/upkeep/upkeep_test", *found) for found in OF_UPKEEP.items()),
    *(("tests/tiering/replicas/replicas_test", *found) for found in OF_REPLICAS.items()),
]


class BucketBugsTest(unittest.TestCase):
    def test_each_bug_fails_its_test(self):
        for program, bug, test in FOUND_BY:
            # Without the variables through which the program would write this test's report.
            environment = {
                name: value
                for name, value in os.environ.items()
                if not name.startswith(("XML_", "GTEST_", "TEST_"))
            }
            run = subprocess.run(
                [program, f"--gtest_filter=*.{test}"],
                env=environment | {"WEIR_PLANTED_BUG": bug},
                capture_output=True,
                text=True,
                check=False,
            )
            if run.returncode == HAS_NO_BUGS:
                self.skipTest("what ships has no planted bugs")
            with self.subTest(bug):
                self.assertIn("1 FAILED TEST", run.stdout)


if __name__ == "__main__":
    unittest.main()
