// Apache Iceberg's REST catalog and its generic reader. Each line of the input is a command in
// JSON, and gets one line of JSON as its answer. The program exits at the end of the input.
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.Files;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
import org.apache.iceberg.util.JsonUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
import org.eclipse.jetty.ee10.servlet.ServletHolder;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

public class IcebergPeer {
  static Configuration hadoop() {
    var settings = new Configuration();
    // The default file system for local paths adds a checksum file to each file.
    settings.set("fs.file.impl", "org.apache.hadoop.fs.RawLocalFileSystem");
    return settings;
  }

  /** Starts a catalog, and returns its port. */
  static int serve(Map<String, String> properties) throws Exception {
    var catalog = new JdbcCatalog();
    catalog.setConf(hadoop());
    catalog.initialize("tests", properties);
    var context = new ServletContextHandler();
    context.setDefaultRequestCharacterEncoding("UTF-8");
    context.setDefaultResponseCharacterEncoding("UTF-8");
    context.getServletHandler().setDecodeAmbiguousURIs(true);
    context.addServlet(
        new ServletHolder(new RESTCatalogServlet(new RESTCatalogAdapter(catalog))), "/*");
    var server = new Server(new InetSocketAddress("127.0.0.1", 0));
    var connector = (ServerConnector) server.getConnectors()[0];
    // Jetty's default refuses the %1F between the parts of a namespace.
    connector.getConnectionFactory(HttpConnectionFactory.class).getHttpConfiguration()
        .setUriCompliance(UriCompliance.UNSAFE);
    server.setHandler(context);
    server.start();
    return connector.getLocalPort();
  }

  /** The filter is [column, operation, literal], with bytes as {"hex": TEXT}. */
  static Expression expression(JsonNode filter) {
    var operation = Expression.Operation.valueOf(filter.get(1).asText());
    var column = filter.get(0).asText();
    var literal = filter.get(2);
    if (literal.isNull()) {
      return Expressions.predicate(operation, column);
    }
    Object value = literal.asText();
    if (literal.isObject()) {
      value = ByteBuffer.wrap(HexFormat.of().parseHex(literal.get("hex").asText()));
    } else if (literal.isBoolean()) {
      value = literal.asBoolean();
    } else if (Double.isInfinite(literal.doubleValue())) {
      // Iceberg takes an infinite double for a value that no float can equal.
      value = literal.floatValue();
    } else if (literal.isNumber()) {
      value = literal.numberValue();
    }
    var test = Expressions.predicate(operation, column, Expressions.lit(value));
    // In Iceberg, unlike SQL, a null passes a comparison such as != or <.
    return Expressions.and(Expressions.notNull(column), test);
  }

  /** Copies the selected rows to a Parquet file, and returns its size. */
  static long read(JsonNode command, Map<String, String> properties) throws Exception {
    try (var io = CatalogUtil.loadFileIO(properties.get("io-impl"), properties, hadoop())) {
      var location = command.get("location").asText();
      var table = new BaseTable(new StaticTableOperations(location, io), location);
      var scan = IcebergGenerics.read(table);
      var schema = table.schema();
      if (command.hasNonNull("snapshot")) {
        scan = scan.useSnapshot(command.get("snapshot").asLong());
        schema = SnapshotUtil.schemaFor(table, command.get("snapshot").asLong());
      }
      if (command.hasNonNull("filter")) {
        scan = scan.where(expression(command.get("filter")));
      }
      var output = Files.localOutput(command.get("output").asText());
      try (var rows = scan.build();
          var writer = Parquet.write(output).schema(schema)
              .createWriterFunc(GenericParquetWriter::create).<Record>build()) {
        writer.addAll(rows);
      }
      return output.toInputFile().getLength();
    }
  }

  public static void main(String[] arguments) throws Exception {
    var json = JsonMapper.builder().enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS).build();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line; (line = input.readLine()) != null; ) {
      var command = json.readTree(line);
      var properties = JsonUtil.getStringMap("properties", command);
      var answer = json.createObjectNode();
      try {
        answer.put("result",
            command.has("location") ? read(command, properties) : serve(properties));
      } catch (Exception error) {
        var trace = new StringWriter();
        error.printStackTrace(new PrintWriter(trace));
        answer.put("error", trace.toString());
      }
      System.out.println(answer);
    }
    System.exit(0);
  }
}
