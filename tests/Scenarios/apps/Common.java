import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Properties;

/** What the Java applications share: their settings and their log. A record's value is "ID FAILURES". */
final class Common {
    static Properties properties() {
        var properties = new Properties();
        properties.put("bootstrap.servers", "127.0.0.1:" + System.getenv("PORT"));
        if (System.getenv("PROTOCOL") != null) {
            properties.put("group.protocol", System.getenv("PROTOCOL"));
        }
        return properties;
    }

    static void log(String event, String value) {
        var seconds = System.currentTimeMillis() / 1000.0;
        var line = String.format(Locale.ROOT, "%.3f %s mail %s 0\n", seconds, event, value.split(" ")[0]);
        try (var log = new FileOutputStream("log", true)) {
            log.write(line.getBytes());
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
