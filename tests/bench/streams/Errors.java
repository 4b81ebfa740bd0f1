// The statement of transforms.py as a Kafka Streams program: exactly once, one thread, Jackson.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

final class Errors {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static List<byte[]> select(byte[] value) {
        try {
            var in = JSON.readTree(value);
            if (!in.path("level").asText().equals("error") || in.path("status").asInt() < 500)
                return List.of();
            var out = JSON.createObjectNode();
            out.set("id", in.get("id"));
            out.set("host", in.get("host"));
            out.set("message", in.get("msg"));
            out.set("status", in.get("status"));
            out.put("secs", in.path("resp").path("ms").asDouble() / 1000);
            return List.of(JSON.writeValueAsBytes(out));
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }

    // Arguments: the broker, and the name of both the group and the output topic.
    public static void main(String[] arguments) {
        var settings = new Properties();
        settings.put("bootstrap.servers", arguments[0]);
        settings.put("application.id", arguments[1]);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("default.key.serde", Serdes.ByteArraySerde.class);
        settings.put("default.value.serde", Serdes.ByteArraySerde.class);
        settings.put("producer.batch.size", 1_000_000);  // as Weir's
        var builder = new StreamsBuilder();
        builder.<byte[], byte[]>stream("logs").flatMapValues(Errors::select).to(arguments[1]);
        new KafkaStreams(builder.build(), settings).start();
    }
}
