// The one-minute count of views.py as a Kafka Streams program: exactly once, one thread, RocksDB.
// It groups by the record's key, so it needs no repartition topic and parses no JSON.
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.Windowed;

final class Counts {
    private static KeyValue<String, String> format(Windowed<String> key, Long count) {
        var start = "{\"page\":\"" + key.key() + "\",\"window_start\":" + key.window().start();
        return KeyValue.pair(start + "}", start + ",\"n\":" + count + "}");
    }

    // Arguments: the broker, and the name of both the group and the output topic.
    public static void main(String[] arguments) {
        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("application.id", arguments[1]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("producer.batch.size", 1_000_000);  // as Weir's
        settings.put("commit.interval.ms", 1000);  // as Weir's with a backlog
        settings.put("statestore.cache.max.bytes", 64 << 20);  // holds all keys
        var minutes = TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), Duration.ofSeconds(4));
        var builder = new StreamsBuilder();
        builder.<String, String>stream("clicks").groupByKey().windowedBy(minutes).count()
            .toStream().map(Counts::format).to(arguments[1]);
        new KafkaStreams(builder.build(), settings).start();
    }
}
