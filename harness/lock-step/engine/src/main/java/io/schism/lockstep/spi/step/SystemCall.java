package io.schism.lockstep.spi.step;

import java.util.BitSet;
import java.util.stream.Stream;

/** The system calls that lock-step makes or recognizes, with their numbers on x86-64 and AArch64. */
enum SystemCall {
    FUTEX(202, 98),
    RESTART_SYSCALL(219, 128),
    EPOLL_WAIT(232, -1),
    EPOLL_PWAIT(281, 22),
    EPOLL_PWAIT2(441, 441),
    NANOSLEEP(35, 101),
    CLOCK_NANOSLEEP(230, 115),
    FSYNC(74, 82),
    FDATASYNC(75, 83),
    FCNTL(72, 25),
    FLOCK(73, 32),
    WAIT4(61, 260),
    FALLOCATE(285, 47),
    STATX(332, 291),
    TGKILL(234, 131);

    private final int number;

    SystemCall(int x86, int arm) {
        number = System.getProperty("os.arch").equals("aarch64") ? arm : x86;
    }

    /** Returns the number on this machine, or -1 if it lacks the call. */
    int number() {
        return number;
    }

    /** Returns the numbers of those calls that this machine has. */
    static BitSet numbers(SystemCall... calls) {
        BitSet numbers = new BitSet();
        Stream.of(calls).filter(call -> call.number >= 0).forEach(call -> numbers.set(call.number));
        return numbers;
    }
}
