package io.schism.linux.spi.disk;

import io.schism.base.spi.process.SearchPath;
import io.schism.linux.spi.libc.Libc;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The connection between the kernel and one mounted file system: an open {@code /dev/fuse}, which stays open until this
 * process exits. The constants and structures are those of Linux on both x86-64 and aarch64. Thread-safe.
 */
final class FuseDevice {
    private static final int O_RDWR_CLOEXEC = 2 | 0x80000;
    private static final long MS_NOSUID_NODEV = 2 | 4;
    private static final int MNT_DETACH = 2;
    private static final int AF_UNIX = 1;
    private static final int SOCK_STREAM = 1;
    private static final int STDERR = 2;

    private static final SystemCalls LIBC = Libc.bind(SystemCalls.class);

    private final int descriptor;

    /** Wraps a device that is already mounted. */
    FuseDevice(int descriptor) {
        this.descriptor = descriptor;
    }

    int descriptor() {
        return descriptor;
    }

    /**
     * Mounts a file system, directly if this process is privileged and otherwise through {@code fusermount3}. Every
     * access to it blocks until the device is served.
     *
     * @param allowOther whether other users have access. The kernel then checks permissions, because this process does
     *     all I/O with its own privileges.
     */
    static FuseDevice mount(Path point, boolean allowOther) throws IOException {
        String access = allowOther ? ",allow_other,default_permissions" : "";
        int descriptor = LIBC.open("/dev/fuse", O_RDWR_CLOEXEC);
        if (descriptor < 0) {
            throw failure("cannot open /dev/fuse");
        }
        String options = "fd=" + descriptor + ",rootmode=40000,user_id=" + Integer.toUnsignedString(LIBC.getuid())
                + ",group_id=" + Integer.toUnsignedString(LIBC.getgid()) + access;
        if (LIBC.mount("schism", point.toString(), FuseMounts.TYPE, MS_NOSUID_NODEV, options) == 0) {
            return new FuseDevice(descriptor);
        }
        IOException denied = failure("fusermount3 is not installed, and mount(2) failed");
        LIBC.close(descriptor);
        Path helper = SearchPath.find("fusermount3")
                .or(() -> SearchPath.find("fusermount"))
                .orElseThrow(() -> denied);
        return new FuseDevice(mountThrough(helper, point, "fsname=schism,subtype=schism" + access));
    }

    /**
     * Runs the setuid helper, which mounts and passes the open device back over an inherited socket. {@link
     * ProcessBuilder} would close that socket in the child.
     */
    private static int mountThrough(Path helper, Path point, String options) throws IOException {
        int[] sockets = new int[2];
        if (LIBC.socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) < 0) {
            throw failure("cannot create a socket");
        }
        // Larger than the opaque posix_spawn_file_actions_t of any libc.
        ByteBuffer actions = Libc.allocate(256);
        LIBC.posix_spawn_file_actions_init(actions);
        LIBC.posix_spawn_file_actions_adddup2(actions, sockets[1], STDERR);
        String[] arguments = {helper.toString(), "-o", options, "--", point.toString()};
        String[] environment = {"_FUSE_COMMFD=" + sockets[1]};
        int[] pid = new int[1];
        int error = LIBC.posix_spawn(pid, helper.toString(), actions, null, arguments, environment);
        LIBC.posix_spawn_file_actions_destroy(actions);
        LIBC.close(sockets[1]);
        try {
            if (error != 0) {
                throw new IOException("cannot run " + helper + ": " + LIBC.strerror(error));
            }
            LIBC.waitpid(pid[0], null, 0);
            // If the helper fails, the message is what it has printed.
            DescriptorMessage message = DescriptorMessage.receive(sockets[0]);
            return message.descriptor()
                    .orElseThrow(() ->
                            new IOException(message.text().lines().findFirst().orElse("fusermount3 failed")));
        } finally {
            LIBC.close(sockets[0]);
        }
    }

    /** Waits for the next request and puts it into a direct buffer. Returns false once the file system is unmounted. */
    boolean read(ByteBuffer request) throws IOException {
        while (true) {
            long length = LIBC.read(descriptor, request.clear(), request.capacity());
            if (length >= 0) {
                request.limit((int) length);
                return true;
            }
            int error = Libc.errno();
            if (error == Errno.ENODEV || error == Errno.ECONNABORTED) {
                return false;
            }
            if (error != Errno.EINTR && error != Errno.EAGAIN && error != Errno.ENOENT) {
                throw failure("cannot read /dev/fuse");
            }
        }
    }

    /** Sends a reply from a direct buffer. Does nothing if the kernel no longer waits for it. */
    void write(ByteBuffer reply) throws IOException {
        if (LIBC.write(descriptor, reply, reply.remaining()) < 0) {
            int error = Libc.errno();
            if (error != Errno.ENOENT && error != Errno.ENODEV) {
                throw failure("cannot write to /dev/fuse");
            }
        }
    }

    /** Unmounts lazily, even if the mount is busy. */
    static void unmount(Path point) {
        if (LIBC.umount2(point.toString(), MNT_DETACH) < 0) {
            FuseMounts.detach(point);
        }
    }

    /** Returns the exception for the system call that has just failed. */
    static IOException failure(String what) {
        return new IOException(what + ": " + LIBC.strerror(Libc.errno()));
    }

    /** The libc functions for mounting and serving. */
    interface SystemCalls {
        int open(String path, int flags);

        int close(int descriptor);

        long read(int descriptor, ByteBuffer bytes, long length);

        long write(int descriptor, ByteBuffer bytes, long length);

        int mount(String source, String target, String type, long flags, String options);

        int umount2(String target, int flags);

        int getuid();

        int getgid();

        int socketpair(int domain, int type, int protocol, int[] sockets);

        int posix_spawn_file_actions_init(ByteBuffer actions);

        int posix_spawn_file_actions_adddup2(ByteBuffer actions, int from, int to);

        int posix_spawn_file_actions_destroy(ByteBuffer actions);

        int posix_spawn(
                int[] pid,
                String path,
                ByteBuffer actions,
                @Nullable ByteBuffer attributes,
                String[] arguments,
                String[] environment);

        int waitpid(int pid, @Nullable ByteBuffer status, int options);

        String strerror(int error);
    }
}
