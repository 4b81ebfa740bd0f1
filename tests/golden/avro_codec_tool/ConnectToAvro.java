// Reads one case of connect_cases.py per line, and prints the Avro schema and payload for it.
import com.fasterxml.jackson.databind.ObjectMapper;
import io.apicurio.registry.serde.avro.NonRecordContainer;
import io.apicurio.registry.utils.converter.avro.AvroData;
import io.apicurio.registry.utils.converter.avro.AvroDataConfig;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.json.JsonConverter;

public class ConnectToAvro {
    public static void main(String[] arguments) throws Exception {
        var mapper = new ObjectMapper();
        var envelopes = new JsonConverter();
        envelopes.configure(Map.of(), false);
        for (var line : new String(System.in.readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
            var request = mapper.readTree(line);
            var input =
                envelopes.toConnectData("t", mapper.writeValueAsBytes(request.get("connect")));
            var mapping =
                new AvroData(new AvroDataConfig(Map.of("connect.meta.data", !request.has("bare"))));
            var schema = mapping.fromConnectSchema(input.schema());
            var value = mapping.fromConnectData(input.schema(), input.value());
            if (value instanceof NonRecordContainer<?> container) value = container.getValue();
            var bytes = new ByteArrayOutputStream();
            new GenericDatumWriter<Object>(schema)
                .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
            System.out.write(mapper.writeValueAsBytes(mapper.createObjectNode()
                .put("avro", schema.toString())
                .put("hex", HexFormat.of().formatHex(bytes.toByteArray()))));
            System.out.println();
        }
    }
}
