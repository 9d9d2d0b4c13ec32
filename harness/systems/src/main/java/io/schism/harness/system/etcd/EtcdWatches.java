package io.schism.harness.system.etcd;

import io.etcd.jetcd.api.Event.EventType;
import io.schism.harness.system.channel.PinnedChannel;
import io.schism.workloads.client.Watches;
import java.time.Duration;
import java.util.Optional;

/** Opens watches on one member, each on its own gRPC stream. */
final class EtcdWatches implements Watches {
    private final PinnedChannel channel;

    EtcdWatches(PinnedChannel channel) {
        this.channel = channel;
    }

    @Override
    public Watch watch(String prefix, long fromRevision, boolean withPrevious) {
        return watch(
                WatchStream.open(channel, Bytes.of(prefix), Bytes.afterPrefix(prefix), fromRevision, withPrevious));
    }

    @Override
    public Watch watchWhileLed(String prefix, long fromRevision) {
        return watch(WatchStream.openWhileLed(channel, Bytes.of(prefix), Bytes.afterPrefix(prefix), fromRevision));
    }

    private static Watch watch(WatchStream stream) {
        return new Watch() {
            @Override
            public Optional<Batch> next(Duration within) {
                return stream.next(within)
                        .map(message -> new Batch(
                                message.getHeader().getRevision(),
                                message.getEventsList().stream()
                                        .map(EtcdWatches::event)
                                        .toList()));
            }

            @Override
            public void requestProgress() {
                stream.requestProgress();
            }

            @Override
            public void close() {
                stream.close();
            }
        };
    }

    private static Event event(io.etcd.jetcd.api.Event event) {
        boolean put = event.getType() == EventType.PUT;
        return new Event(
                event.getKv().getKey().toStringUtf8(),
                put ? Optional.of(Bytes.versioned(event.getKv())) : Optional.empty(),
                event.getKv().getModRevision(),
                put && event.getKv().getCreateRevision() == event.getKv().getModRevision(),
                event.hasPrevKv() ? Optional.of(Bytes.versioned(event.getPrevKv())) : Optional.empty());
    }
}
