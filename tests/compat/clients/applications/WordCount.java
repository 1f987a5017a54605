// SPDX-License-Identifier: Apache-2.0
// Kafka Streams counts the words of topic NAME into NAME-counts, exactly once.
// Arguments: servers, NAME, a folder for its state, and further settings as KEY=VALUE.
import java.io.FileReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

public final class WordCount {
  public static void main(String[] arguments) throws IOException {
    String name = arguments[1];
    var builder = new StreamsBuilder();
    builder.<String, String>stream(name)
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word)
        .count()
        .toStream()
        .mapValues(count -> count.toString())
        .to(name + "-counts");
    var settings = new Properties();
    settings.putAll(Map.of(
        "bootstrap.servers", arguments[0],
        "application.id", name,
        "state.dir", arguments[2],
        "processing.guarantee", "exactly_once_v2",
        "replication.factor", 3,
        // Without a cache every count is written, so that one too many or too few shows.
        "statestore.cache.max.bytes", 0,
        "default.key.serde", Serdes.StringSerde.class,
        "default.value.serde", Serdes.StringSerde.class));
    for (String setting : List.of(arguments).subList(3, arguments.length)) {
      settings.put(setting.split("=")[0], setting.split("=")[1]);
    }
    if (System.getenv("LOGIN_PROPERTIES") != null) {
      settings.load(new FileReader(System.getenv("LOGIN_PROPERTIES")));
    }
    new KafkaStreams(builder.build(), settings).start();
  }
}
