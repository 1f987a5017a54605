#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Each planted bug of the claim, the sweep, the scrub and compaction in the bucket fails a test."""

import os
import subprocess
import unittest

PROGRAM = "tests/tiering/upkeep/upkeep_test"
# As in bucket_fixture.h.
HAS_NO_BUGS = 77
FOUND_BY = {
    "tiering: a superseded cluster goes on": "DeletesNothingAfterARestoreHasBegun",
    "tiering: the sweep ignores the floor": "KeepsAnUploadThatIsNotCommittedYet",
    "tiering: a deposed leader's objects stay": "DeletesTheUploadsOfADeposedLeader*",
    "tiering: a deleted topic stays in the bucket": "DeletesADeletedTopic*",
    "tiering: the sweep goes on without the manifest": "*WhoseManifestIsDamaged",
    "tiering: the sweep ignores a newer backup": "DeletesNothingWhileTheBucketHasANewerBackup",
    "tiering: the scrub reports a replaced object": "DoesNotReportObjectsThatWereDroppedMeanwhile",
    "tiering: a tombstone leaves the bucket before the replicas are clean": "KeepsATombstoneUntil*",
    "tiering: an aborted transaction outlives its marker": "RemovesAnAbortedTransaction*",
}


class BucketBugsTest(unittest.TestCase):
    def test_each_bug_fails_its_test(self):
        for bug, test in FOUND_BY.items():
            # Without the variables through which the program would write this test's report.
            environment = {
                name: value
                for name, value in os.environ.items()
                if not name.startswith(("XML_", "GTEST_", "TEST_"))
            }
            run = subprocess.run(
                [PROGRAM, f"--gtest_filter=*.{test}"],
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
