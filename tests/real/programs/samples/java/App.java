// The nodes and the logs of the Java programs.
import com.rabbitmq.client.Address;
import com.rabbitmq.client.AddressResolver;
import com.rabbitmq.client.ConnectionFactory;
import java.io.FileWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

final class App {
    // Tries the nodes in their order, so that the first connection goes to the first node.
    static final AddressResolver NODES = new AddressResolver() {
        public List<Address> getAddresses() {
            Stream<URI> urls = Stream.of(System.getenv("AMQP_URLS").split(",")).map(URI::create);
            return urls.map(url -> new Address(url.getHost(), url.getPort())).toList();
        }

        public List<Address> maybeShuffle(List<Address> nodes) { return nodes; }
    };

    static ConnectionFactory factory(boolean recovers) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setRequestedHeartbeat(3);
        factory.setConnectionTimeout(1000);
        factory.setHandshakeTimeout(2000);
        factory.setAutomaticRecoveryEnabled(recovers);
        factory.setNetworkRecoveryInterval(300);
        return factory;
    }

    // Writes to the program's own log, which crashq does not read.
    static void log(String word, Object name) {
        append("PROGRAM_LOG", System.currentTimeMillis() / 1000.0 + " " + word + " " + name);
    }

    // Writes to that log and to crashq's ledger.
    static void ledger(String word, Object name) {
        log(word, name);
        append("CRASHQ_LEDGER", word + " " + name);
    }

    private static void append(String variable, String line) {
        try (FileWriter file = new FileWriter(System.getenv().getOrDefault(variable, "/dev/null"), true)) {
            file.write(line + "\n");
        } catch (IOException error) {
            throw new UncheckedIOException(error);
        }
    }
}
