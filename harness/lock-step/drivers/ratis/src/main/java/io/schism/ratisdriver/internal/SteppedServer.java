package io.schism.ratisdriver.internal;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Server;

/** The server of a {@link SteppedGrpc}, which has no port and no threads. Only one thread of a node runs at a time. */
final class SteppedServer extends Server {
    private boolean shutDown;

    @Override
    public Server start() {
        return this;
    }

    @Override
    public Server shutdown() {
        shutDown = true;
        return this;
    }

    @Override
    public Server shutdownNow() {
        return shutdown();
    }

    @Override
    public boolean isShutdown() {
        return shutDown;
    }

    @Override
    public boolean isTerminated() {
        return shutDown;
    }

    @Override
    public boolean awaitTermination(long time, TimeUnit unit) {
        return shutDown;
    }

    @Override
    public void awaitTermination() {}
}
