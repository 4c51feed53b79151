// A worker on a classic queue in a cluster. The client recovers its connection through another node.
// Bug: it leaves the consumer to the recovery of the topology, which gets error 404 while the queue's node is down, and gives up.
// After https://github.com/rabbitmq/rabbitmq-java-client/issues/358
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;

public final class HomeNode {
    // Returns when the subscription has ended.
    static void consume(Channel channel) throws IOException, InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        channel.basicQos(10);
        channel.basicConsume("orders", false, (tag, delivery) -> {
            App.log("done", delivery.getProperties().getMessageId());
            if (channel.isOpen())
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }, tag -> ended.countDown(), (tag, signal) -> ended.countDown());
        ended.await();
    }

    public static void main(String[] arguments) throws Exception {
        boolean bug = arguments[0].equals("bug");
        ConnectionFactory factory = App.factory(true);
        factory.setTopologyRecoveryEnabled(bug);
        Connection connection = factory.newConnection(App.NODES);
        if (bug) {
            consume(connection.createChannel());
            Thread.currentThread().join();
        }
        while (true) {
            Channel channel = null;
            try {
                channel = connection.createChannel();
                consume(channel);
            } catch (IOException | ShutdownSignalException error) {
                System.err.println(error);
            }
            if (channel != null)
                channel.abort();
            Thread.sleep(500);
        }
    }
}
