package io.schism.linux.spi.disk;

import io.schism.nemesis.control.DiskControl.FileListener.Decision;
import io.schism.nemesis.control.DiskControl.Interest;
import io.schism.nemesis.control.Node;
import java.nio.file.Path;
import java.util.List;

/** A harness in its own JVM, for tests to kill. Mounts two disks, and holds the operations on one forever. */
final class KillableDisksMain {
    private KillableDisksMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        NodeDisks disks = NodeDisks.create(List.of(new Node("n1"), new Node("n2")), Path.of(arguments[0]));
        disks.listen(new Node("n1"), Interest.ALL, operation -> {
            System.out.println("held");
            Thread.currentThread().join();
            return Decision.PROCEED;
        });
        System.out.println(disks.lossUnsupportedReason().orElse("mounted"));
        Thread.currentThread().join();
    }
}
