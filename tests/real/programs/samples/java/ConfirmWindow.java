// An import publishes rows with at most 20 unconfirmed ones, and ends when all are confirmed. The client recovers its connection.
// Bug: rows that were unconfirmed when the connection failed keep their places in the window, so the import waits for ever.
// After https://github.com/rabbitmq/rabbitmq-perf-test/issues/236
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Recoverable;
import com.rabbitmq.client.RecoveryListener;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;

public final class ConfirmWindow implements RecoveryListener {
    private final Deque<Integer> unsent = new ArrayDeque<>();
    private final TreeMap<Long, Integer> unconfirmed = new TreeMap<>();
    private final boolean bug;
    private int places = 20;
    private boolean recovering;

    ConfirmWindow(boolean bug) { this.bug = bug; }

    synchronized void settle(long tag, boolean multiple, boolean confirmed) {
        Map<Long, Integer> rows = unconfirmed.subMap(multiple ? 0 : tag, true, tag, true);
        for (int row : rows.values()) {
            if (confirmed)
                App.log("done", row);
            else
                unsent.add(row);
        }
        places += rows.size();
        rows.clear();
    }

    public synchronized void handleRecoveryStarted(Recoverable connection) { recovering = !bug; }

    public synchronized void handleRecovery(Recoverable connection) {
        if (!bug)
            settle(Long.MAX_VALUE, true, false);
        recovering = false;
    }

    // Returns false when all rows are confirmed.
    synchronized boolean publishNext(Channel channel) {
        if (places > 0 && !unsent.isEmpty() && !recovering) {
            int row = unsent.remove();
            long tag = channel.getNextPublishSeqNo();
            try {
                var properties = new AMQP.BasicProperties.Builder().deliveryMode(2).headers(Map.of("row", row));
                channel.basicPublish("", "orders", properties.build(), ("row " + row).getBytes());
                unconfirmed.put(tag, row);
                places--;
            } catch (IOException | ShutdownSignalException error) {
                unsent.addFirst(row);
            }
        }
        return !unsent.isEmpty() || places < 20;
    }

    public static void main(String[] arguments) throws Exception {
        ConfirmWindow window = new ConfirmWindow(arguments[0].equals("bug"));
        for (int row = 0; row < 300; row++) {
            App.log("want", row);
            window.unsent.add(row);
        }
        try (Connection connection = App.factory(true).newConnection(App.NODES)) {
            ((Recoverable)connection).addRecoveryListener(window);
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.addConfirmListener((tag, multiple)
                                           -> window.settle(tag, multiple, true),
                                       (tag, multiple) -> window.settle(tag, multiple, false));
            while (window.publishNext(channel))
                Thread.sleep(20);
        }
    }
}
