package io.schism.sofajraft.bank;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.schism.api.application.Application;
import io.schism.sofajraft.SofaJraft;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** A correct bank, written like a typical SOFAJRaft application. Tests seed bugs by overriding its methods. */
class JraftBank extends StateMachineAdapter {
    static final String FILE = "accounts";

    final Map<String, Long> balances = new TreeMap<>();

    /** Carries the command, so that the leader need not decode it, and takes the result back. */
    static final class BankClosure implements Closure {
        final String command;
        private final BiConsumer<Status, Object> client;
        Long balance;

        BankClosure(String command, BiConsumer<Status, Object> client) {
            this.command = command;
            this.client = client;
        }

        @Override
        public void run(Status status) {
            client.accept(status, balance);
        }
    }

    static Application<JraftBank> application(Application.StateMachineFactory<JraftBank> factory) {
        return SofaJraft.application(factory)
                .closures((bank, command, reply) -> new BankClosure(new String(command, UTF_8), reply::send))
                .queries((bank, query) -> bank.balance(new String(query, UTF_8)))
                .node(JraftBank::setNode)
                .build()
                .named("bank")
                .command("open", (any, bank) -> "open " + any.name())
                .command("close", (any, bank) -> "close " + any.of(bank.accounts()))
                .command(
                        "move",
                        (any, bank) ->
                                "move " + any.of(bank.accounts()) + " " + any.of(bank.accounts()) + " " + any.upTo(9))
                .query("balance", (any, bank) -> any.name())
                .invariant(
                        "no money is created",
                        bank -> bank.balances.values().stream()
                                        .mapToLong(Long::longValue)
                                        .sum()
                                == 0);
    }

    void setNode(Node node) {}

    synchronized List<String> accounts() {
        return List.copyOf(balances.keySet());
    }

    synchronized Long balance(String account) {
        return balances.get(account);
    }

    @Override
    public void onApply(Iterator log) {
        for (; log.hasNext(); log.next()) {
            applyEntry(log);
        }
    }

    void applyEntry(Iterator log) {
        BankClosure done = (BankClosure) log.done();
        Long balance = execute(done == null ? decode(log.getData()) : done.command);
        if (done != null) {
            done.balance = balance;
            respond(done, balance == null ? new Status(RaftError.EINVAL, "rejected") : Status.OK());
        }
    }

    String decode(ByteBuffer data) {
        return UTF_8.decode(data.duplicate()).toString();
    }

    void respond(Closure done, Status status) {
        done.run(status);
    }

    /** Returns the balance of the command's first account, or null if the command is rejected. */
    synchronized Long execute(String command) {
        String[] words = command.split(" ");
        return switch (words[0]) {
            case "open" -> balances.merge(words[1], 0L, Long::sum);
            case "close" -> balances.remove(words[1], 0L) ? 0L : null;
            case "move" -> move(words[1], words[2], Long.parseLong(words[3]));
            default -> null;
        };
    }

    private Long move(String from, String to, long amount) {
        if (!balances.containsKey(from) || !balances.containsKey(to)) {
            return null;
        }
        balances.merge(to, amount, Long::sum);
        return balances.merge(from, -amount, Long::sum);
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        done.run(save(writer, lines()));
    }

    synchronized List<String> lines() {
        return balances.entrySet().stream()
                .map(entry -> entry.getKey() + " " + entry.getValue())
                .toList();
    }

    Status save(SnapshotWriter writer, List<String> lines) {
        try (FileOutputStream file = new FileOutputStream(new File(writer.getPath(), FILE))) {
            file.write(String.join("\n", lines).getBytes(UTF_8));
            sync(file);
        } catch (IOException e) {
            return new Status(RaftError.EIO, "%s", e);
        }
        writer.addFile(FILE);
        return Status.OK();
    }

    void sync(FileOutputStream file) throws IOException {
        file.getFD().sync();
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            Map<String, Long> loaded = new TreeMap<>();
            for (String line : Files.readAllLines(Path.of(reader.getPath(), FILE))) {
                String[] words = line.split(" ");
                loaded.put(words[0], Long.valueOf(words[1]));
            }
            restore(loaded);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    synchronized void restore(Map<String, Long> loaded) {
        balances.clear();
        balances.putAll(loaded);
    }
}
