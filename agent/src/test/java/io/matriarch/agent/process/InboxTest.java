package io.matriarch.agent.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.Input;
import io.matriarch.core.testing.Eventually;
import io.matriarch.protocol.report.Condition;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InboxTest {

    @Test
    void aFloodPutsOneOrderAndOneStatusBeforeAResult() throws InterruptedException {
        var inbox = new Inbox();
        var senders = IntStream.range(0, 100)
                .mapToObj(channel -> Thread.startVirtualThread(() -> inbox.order(new Input.ChannelOpened(channel))))
                .toList();
        Eventually.within(
                Duration.ofSeconds(10),
                () -> senders.stream().noneMatch(sender -> sender.getState() == Thread.State.RUNNABLE));
        IntStream.range(0, 100)
                .forEach(n -> inbox.add(
                        new Input.ConditionsChanged(List.of(Condition.of(Condition.Code.ADVICE, "warning " + n)))));
        inbox.add(new Input.Saved(1, true));

        inbox.done(inbox.next(0));

        assertThat(inbox.next(0))
                .isEqualTo(new Input.ConditionsChanged(List.of(Condition.of(Condition.Code.ADVICE, "warning 99"))));
        assertThat(inbox.next(0)).isEqualTo(new Input.Saved(1, true));
        assertThat(inbox.next(Duration.ofSeconds(10).toNanos())).isInstanceOf(Input.ChannelOpened.class);
        senders.forEach(Thread::interrupt);
    }
}
