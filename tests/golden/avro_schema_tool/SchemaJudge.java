// Reads lines of {"texts": [A, B]}. Adds "printed" (null for an invalid schema) and, if both are
// valid, "reads": whether A reads B, and whether B reads A.
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

public class SchemaJudge {
    static Schema parse(String text) {
        try {
            return new Schema.Parser(NameValidator.STRICT_VALIDATOR).parse(text);
        } catch (RuntimeException | StackOverflowError invalid) {
            return null;
        }
    }

    static boolean reads(Schema reader, Schema writer) {
        try {
            return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                .getResult().getIncompatibilities().isEmpty();
        } catch (AvroRuntimeException ambiguousAlias) {
            return false;  // as in Confluent's registry
        }
    }

    public static void main(String[] arguments) throws Exception {
        var json = new ObjectMapper();
        var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = in.readLine()) != null;) {
            var pair = (ObjectNode) json.readTree(line);
            var first = parse(pair.get("texts").get(0).asText());
            var second = parse(pair.get("texts").get(1).asText());
            pair.putArray("printed").add(first == null ? null : first.toString())
                .add(second == null ? null : second.toString());
            if (first != null && second != null)
                pair.putArray("reads").add(reads(first, second)).add(reads(second, first));
            System.out.write((pair + "\n").getBytes(StandardCharsets.UTF_8));
        }
        System.out.flush();
    }
}
