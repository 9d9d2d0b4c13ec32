package io.schism.lockstep.spi.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BusyLoopsTest {
    @Test
    void findsTheBusyGoroutineInATraceback() {
        String traceback = """
                SIGQUIT: quit

                goroutine 0 gp=0x1bb3220 m=0 mp=0x1bb45e0 [idle]:
                runtime.futex(0x1bb4738, 0x80, 0x0, 0x0, 0x0, 0x0)

                goroutine 1 gp=0x353a0021c0 m=nil [chan receive, 10 minutes]:
                main.main()

                goroutine 200 gp=0x353a2fc960 m=nil [runnable]:
                example.com/store.(*Table).Drop(0x353a2de680, 0xb)
                \texample.com/store/table.go:344 +0x11e fp=0x353aa87308 sp=0x353aa87210 pc=0xc3613e

                goroutine 201 gp=0x353a2fcb40 m=nil [select]:
                example.com/store.(*Table).run(0x353a2de680)
                """;

        assertThat(BusyLoops.busyGoroutineIn(traceback))
                .containsExactly(
                        "goroutine 200 gp=0x353a2fc960 m=nil [runnable]:",
                        "example.com/store.(*Table).Drop(0x353a2de680, 0xb)",
                        "    example.com/store/table.go:344");
        assertThat(BusyLoops.busyGoroutineIn("Quit\n")).isEmpty();
    }
}
