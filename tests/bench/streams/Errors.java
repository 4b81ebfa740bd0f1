// The statement of transforms.py as a Kafka Streams program: exactly once, one thread, Jackson.
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;

final class Errors {
    // Typed objects are faster than a tree, because Jackson skips the members that they lack.
    static final class Response {
        public double ms;
    }

    static final class Log {
        public long id;
        public String host, level, msg;
        public int status;
        public Response resp;
    }

    record Result(long id, String host, String message, int status, double secs) {}

    private static final ObjectMapper JSON =
        new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    private static final ObjectReader READER = JSON.readerFor(Log.class);
    private static final ObjectWriter WRITER = JSON.writerFor(Result.class);

    private static List<byte[]> select(byte[] value) {
        try {
            Log in = READER.readValue(value);
            if (!"error".equals(in.level) || in.status < 500) return List.of();
            var out = new Result(in.id, in.host, in.msg, in.status, in.resp.ms / 1000);
            return List.of(WRITER.writeValueAsBytes(out));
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
