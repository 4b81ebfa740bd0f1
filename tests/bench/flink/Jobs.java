// Runs Flink SQL in an embedded cluster. Each line of standard input is a job, as statements
// separated by semicolons; it replaces the previous job. Arguments are settings, as NAME=VALUE.
import java.util.Scanner;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.table.api.TableEnvironment;

public final class Jobs {
    public static void main(String[] arguments) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        var settings = new Configuration();
        for (var each : arguments) settings.setString(each.split("=")[0], each.split("=", 2)[1]);
        JobClient job = null;
        for (var lines = new Scanner(System.in); lines.hasNextLine();) {
            if (job != null) job.cancel().get();
            var tables = TableEnvironment.create(settings);
            for (var statement : lines.nextLine().split(";"))
                job = tables.executeSql(statement).getJobClient().orElse(null);
        }
        System.exit(0);
    }
}
