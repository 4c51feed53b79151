// Consumes the queue `orders` with the Java client and its automatic recovery.
import com.rabbitmq.client.Address;
import com.rabbitmq.client.AddressResolver;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

public final class WithJava {
    // The client would shuffle the nodes, and runs in real time would differ. Each connection begins at the next one.
    static final class Nodes implements AddressResolver {
        private int connections;

        @Override
        public List<Address> getAddresses() {
            List<Address> nodes = new ArrayList<>();
            for (String url : System.getenv("AMQP_URLS").split(","))
                nodes.add(new Address(URI.create(url).getHost(), URI.create(url).getPort()));
            Collections.rotate(nodes, -connections++);
            return nodes;
        }

        @Override
        public List<Address> maybeShuffle(List<Address> nodes) {
            return nodes;
        }
    }

    static ConnectionFactory factory() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setRequestedHeartbeat(Integer.parseInt(System.getenv("HEARTBEAT")));
        return factory;
    }

    public static void main(String[] arguments) throws Exception {
        Channel channel = factory().newConnection(new Nodes()).createChannel();
        channel.basicQos(10);
        channel.basicConsume(
            "orders", (tag, delivery) -> channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false), tag -> {});
    }
}
