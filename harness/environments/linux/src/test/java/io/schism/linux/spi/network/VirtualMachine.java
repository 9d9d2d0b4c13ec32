package io.schism.linux.spi.network;

import io.schism.nemesis.FaultException;
import io.schism.nemesis.control.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs the VM built by {@code harness/environments/linux/src/test/netem/make-vm.sh}, in which network namespaces n1 to
 * n3 stand in for sidecars. Commands are sent over the serial port, one at a time, with a one-minute timeout.
 */
final class VirtualMachine implements Machines.Shells, AutoCloseable {
    private static final String END_MARKER = "schism-end-of-output-";

    private final Process qemu;
    private final BlockingQueue<String> outputLines = new LinkedBlockingQueue<>();
    private final OutputStream commands;
    private int sequence;

    /** Boots the VM. {@code excludedModule} names a kernel module to leave out, or is empty. */
    VirtualMachine(Path directory, String excludedModule) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("qemu-system-x86_64", "-accel", "tcg", "-cpu", "max", "-m", "512"));
        command.addAll(
                List.of("-display", "none", "-monitor", "none", "-no-reboot", "-nodefaults", "-serial", "stdio"));
        command.addAll(List.of("-kernel", directory.resolve("vmlinuz").toString()));
        command.addAll(List.of("-initrd", directory.resolve("initramfs").toString()));
        command.addAll(List.of(
                "-append",
                "console=ttyS0 quiet panic=-1 rdinit=/init"
                        + (excludedModule.isEmpty() ? "" : " schism.without=" + excludedModule)));
        qemu = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Thread reader = new Thread(this::read, "machine");
        reader.setDaemon(true);
        reader.start();
        commands = qemu.getOutputStream();
        while (!nextLine("to boot").startsWith("schism-vm: ready")) {
            // Skip the boot messages.
        }
    }

    private void read() {
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(qemu.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                outputLines.add(line);
            }
        } catch (IOException e) {
            return; // the waiting caller reports a timeout
        }
    }

    private String nextLine(String description) {
        try {
            String line = outputLines.poll(60, TimeUnit.SECONDS);
            if (line == null) {
                throw new FaultException("timed out after 60 s waiting for the VM " + description);
            }
            return line;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted while waiting for the VM", e);
        }
    }

    @Override
    public synchronized String run(Node node, String command) {
        String end = END_MARKER + ++sequence + " ";
        StringBuilder output = new StringBuilder();
        try {
            commands.write(("{ ip netns exec " + node + " bash <<'SCHISM'\n" + command
                            + "\nSCHISM\n} 2>&1; STATUS=$?; echo; echo " + end + "$STATUS\n")
                    .getBytes(StandardCharsets.UTF_8));
            commands.flush();
            while (true) {
                String line = nextLine("to run: " + command + "; output so far: " + output);
                if (!line.startsWith(end)) {
                    output.append(line).append('\n');
                    continue;
                }
                String text = output.toString().strip();
                if (!line.equals(end + "0")) {
                    throw new FaultException("on " + node + ": " + command + ": " + text);
                }
                return text;
            }
        } catch (IOException e) {
            throw new FaultException("cannot write to the VM: " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        qemu.destroyForcibly();
        try {
            qemu.waitFor(20, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
