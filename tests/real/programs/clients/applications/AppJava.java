// The application of ../libraries.py with the Java client and its automatic recovery.
import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConfirmCallback;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ListAddressResolver;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

public final class AppJava {
    static final String NODES = System.getenv("AMQP_URLS").replaceAll("amqp://[^@]*@|/[^,]*", "");

    static void work(byte[] body, long taskMs) {
        try {
            Thread.sleep(taskMs);
        } catch (InterruptedException interrupt) {
            throw new IllegalStateException(interrupt);
        }
        System.out.println("done " + new String(body));
    }

    // The client shuffles its addresses, but the first connection must lead to the node that fails.
    static Channel channel() throws Exception {
        List<Address> all = List.of(Address.parseAddresses(NODES));
        List<Address> known = new ArrayList<>(all.subList(0, 1));
        Channel channel = new ConnectionFactory().newConnection(new ListAddressResolver(known)).createChannel();
        known.addAll(all.subList(1, all.size()));
        return channel;
    }

    static void consume(long taskMs) throws Exception {
        Channel channel = channel();
        channel.basicQos(10);
        channel.basicConsume("in", (tag, delivery) -> {
            work(delivery.getBody(), taskMs);
            if (channel.isOpen())
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
        }, tag -> {});
    }

    static void produce(int messages, long everyMs) throws Exception {
        NavigableSet<Integer> unsent = new ConcurrentSkipListSet<>();
        NavigableMap<Long, Integer> unanswered = new ConcurrentSkipListMap<>();
        ConfirmCallback answer = (tag, multiple) -> unanswered.subMap(multiple ? 0 : tag, tag + 1).clear();
        Channel channel = channel();
        channel.confirmSelect();
        channel.addConfirmListener(answer, answer);
        channel.addShutdownListener(cause -> {
            unsent.addAll(unanswered.values());
            unanswered.clear();
        });
        for (int due = 1;; due++) {
            if (due <= messages)
                unsent.add(due);
            try {
                while (channel.isOpen() && !unsent.isEmpty()) {
                    int number = unsent.pollFirst();
                    unanswered.put(channel.getNextPublishSeqNo(), number);
                    channel.basicPublish("", "out", MessageProperties.PERSISTENT_BASIC, ("job-" + number).getBytes());
                }
            } catch (IOException | ShutdownSignalException error) {
                System.err.println(error);
            }
            Thread.sleep(everyMs);
        }
    }

    public static void main(String[] arguments) throws Exception {
        consume(Long.parseLong(arguments[2]));
        produce(Integer.parseInt(arguments[0]), Long.parseLong(arguments[1]));
    }
}
