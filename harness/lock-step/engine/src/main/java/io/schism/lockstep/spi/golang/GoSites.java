package io.schism.lockstep.spi.golang;

import com.github.icedland.iced.x86.FlowControl;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import com.github.icedland.iced.x86.dec.Decoder;
import io.schism.lockstep.spi.golang.FunctionTable.Frame;
import io.schism.lockstep.spi.golang.FunctionTable.Function;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The places at which the goroutines of a Go program on x86-64 can be parked: before each use of a lock or a channel,
 * each atomic update, each call that may lead to one, and each return. Not thread-safe.
 *
 * <p>A site has a name such as {@code lease.lessor.Renew:RLock#2}, which depends neither on line numbers nor on
 * whether the callee was inlined. The closures in a function count as a part of it. A function that is inlined at all
 * of its calls has no sites.
 */
public final class GoSites {
    private static final String RETURN = "return";
    private static final String INDIRECT_CALL = "call";

    private static final Map<String, String> STATEMENTS = Map.of(
            "runtime.chansend1", "send",
            "runtime.chanrecv1", "receive",
            "runtime.chanrecv2", "receive",
            "runtime.selectgo", "select",
            "runtime.selectnbsend", "select",
            "runtime.selectnbrecv", "select",
            "runtime.closechan", "close",
            "runtime.newproc", "go");

    private static final Pattern SYNC_PACKAGES = Pattern.compile("(internal/)?sync[./]");
    private static final Pattern PATH = Pattern.compile("^.*/");
    private static final Pattern MAJOR_VERSION = Pattern.compile("/v\\d+(?=\\.)");
    private static final Pattern PUNCTUATION = Pattern.compile("\\[.*]|[(*)]");
    private static final Pattern CLOSURES = Pattern.compile("(\\.(func|deferwrap|gowrap)?\\d+|-range\\d+)+$");

    private final FunctionTable table;
    private final List<String> packages;

    /** The machine code of each function and of its closures, by its simple name and then by its {@link #shortName}. */
    private final Map<String, Map<String, List<Function>>> code = new HashMap<>();

    private final Map<String, Function> runtime = new HashMap<>();
    private final Map<String, List<Site>> bySimpleName = new HashMap<>();

    /**
     * A place in the source.
     *
     * @param addresses its instructions, of which the compiler may have made several copies
     * @param context the operations of all sites of its function, in the order of the source. A site of another build
     *     with the same name and context is the same place.
     */
    public record Site(String name, List<Long> addresses, List<String> context) {}

    private record Operation(String name, int line) {}

    private GoSites(FunctionTable table, List<String> packages) {
        this.table = table;
        this.packages = packages;
        table.functions().forEach(function -> {
            String name = function.name();
            if (name.startsWith("runtime.") && !isGenerated(function)) {
                runtime.put(name, function);
            } else if (isPreempted(name) && !isGenerated(function)) {
                String shortName = shortName(name);
                code.computeIfAbsent(simpleName(shortName), first -> new TreeMap<>())
                        .computeIfAbsent(shortName, first -> new ArrayList<>())
                        .add(function);
            }
        });
    }

    /**
     * Reads a program.
     *
     * @param packages the prefixes of the import paths whose functions have sites
     * @return empty unless it was built for x86-64 with Go 1.20 or newer, and is not position-independent
     */
    public static Optional<GoSites> read(Path program, List<String> packages) throws IOException {
        return GoExecutable.open(program)
                .filter(GoExecutable::isX86)
                .flatMap(FunctionTable::of)
                .map(table -> new GoSites(table, packages));
    }

    /** Returns the sites of all functions and methods with a simple name, such as {@code Renew}. */
    public List<Site> inFunctionsNamed(String simpleName) {
        return bySimpleName.computeIfAbsent(
                simpleName,
                name -> code.getOrDefault(name, Map.of()).entrySet().stream()
                        .flatMap(function -> sitesOf(function.getKey(), function.getValue()).stream())
                        .toList());
    }

    /** Returns the site with a name; empty if this build lacks it. */
    public Optional<Site> find(String name) {
        return inFunctionsNamed(simpleName(name.replaceFirst(":.*", ""))).stream()
                .filter(site -> site.name().equals(name))
                .findFirst();
    }

    FunctionTable table() {
        return table;
    }

    /** Returns a function of Go's runtime. */
    Function runtimeFunction(String name) throws IOException {
        Function function = runtime.get("runtime." + name);
        if (function == null) {
            throw new IOException("cannot park a goroutine, because this version of Go lacks runtime." + name);
        }
        return function;
    }

    /** Returns whether a function is in one of the packages that have sites. */
    boolean isPreempted(String function) {
        return packages.stream().anyMatch(function::startsWith);
    }

    /** Turns {@code example.org/kv/lease.(*lessor).Renew.func1} into {@code lease.lessor.Renew}. */
    static String shortName(String function) {
        String name = PUNCTUATION.matcher(function).replaceAll("");
        name = PATH.matcher(MAJOR_VERSION.matcher(name).replaceFirst("")).replaceFirst("");
        return CLOSURES.matcher(name).replaceFirst("");
    }

    static String simpleName(String shortName) {
        return shortName.substring(shortName.lastIndexOf('.') + 1);
    }

    static List<Instruction> instructionsOf(Function function) {
        byte[] bytes = function.code();
        Decoder decoder = new Decoder(Long.SIZE, bytes, function.entry);
        List<Instruction> instructions = new ArrayList<>();
        while (decoder.getIP() < function.entry + bytes.length) {
            instructions.add(decoder.decode());
        }
        return instructions;
    }

    /** Wrappers of methods and of calling conventions have no source, and messages share no state. */
    private static boolean isGenerated(Function function) {
        String file = function.file();
        return file.equals("<autogenerated>") || file.endsWith(".pb.go");
    }

    private List<Site> sitesOf(String shortName, List<Function> parts) {
        Map<Operation, List<Long>> addresses = new LinkedHashMap<>();
        for (Function part : parts) {
            List<Instruction> instructions = instructionsOf(part);
            for (int i = 0; i < instructions.size(); i++) {
                Instruction instruction = instructions.get(i);
                operationOf(instructions.subList(i, instructions.size()), part, shortName)
                        .ifPresent(operation -> addresses
                                .computeIfAbsent(operation, first -> new ArrayList<>())
                                .add(instruction.getIP()));
            }
        }
        List<Operation> inOrder = addresses.keySet().stream()
                .sorted(Comparator.comparingInt(Operation::line).thenComparing(Operation::name))
                .toList();
        List<String> context = inOrder.stream().map(Operation::name).toList();
        Map<String, Integer> counts = new HashMap<>();
        List<Site> sites = new ArrayList<>();
        for (Operation operation : inOrder) {
            int number = counts.merge(operation.name(), 1, Integer::sum);
            sites.add(new Site(
                    shortName + ":" + operation.name() + (number == 1 ? "" : "#" + number),
                    List.copyOf(addresses.getOrDefault(operation, List.of())),
                    context));
        }
        return sites;
    }

    /** Returns the operation at the start of some code, if that is a site. */
    private Optional<Operation> operationOf(List<Instruction> code, Function part, String shortName) {
        Instruction instruction = code.get(0);
        boolean calls = instruction.getMnemonic() == Mnemonic.CALL;
        boolean returns = instruction.getMnemonic() == Mnemonic.RET;
        if (!calls && !returns && !isAtomic(instruction)) {
            return Optional.empty();
        }
        List<Frame> frames = calls || returns ? part.framesAt(instruction.getIP()) : framesOfAtomic(code, part);
        int own = (int) frames.stream()
                .takeWhile(frame -> !shortName(frame.function()).equals(shortName))
                .count();
        int line = frames.get(own).line();
        if (returns) {
            return Optional.of(new Operation(RETURN, line));
        } else if (calls && !mayShareState(instruction, frames.get(0))) {
            return Optional.empty();
        } else if (own > 0) {
            return callOf(frames.get(own - 1).function(), line);
        } else if (!calls) {
            return Optional.of(new Operation("atomic", line));
        }
        return calleeOf(instruction)
                .map(callee -> callOf(callee.name(), line))
                .orElse(Optional.of(new Operation(INDIRECT_CALL, line)));
    }

    /**
     * Returns the frames of the atomic instruction at the start of some code. Before Go 1.25, that of an inlined lock
     * can be attributed to its caller, but the branch on its result still belongs to the lock.
     */
    private static List<Frame> framesOfAtomic(List<Instruction> code, Function part) {
        List<Frame> frames = part.framesAt(code.get(0).getIP());
        List<Frame> atBranch = code.stream()
                .filter(instruction -> instruction.getFlowControl() != FlowControl.NEXT)
                .findFirst()
                .map(branch -> part.framesAt(branch.getIP()))
                .orElse(frames);
        int inlined = atBranch.size() - frames.size();
        boolean isLock = inlined > 0
                && atBranch.subList(inlined, atBranch.size()).equals(frames)
                && SYNC_PACKAGES.matcher(atBranch.get(inlined - 1).function()).lookingAt();
        return isLock ? atBranch : frames;
    }

    /** The slow path of an inlined lock is no site, because the atomic instruction before it is one. */
    private boolean mayShareState(Instruction call, Frame caller) {
        return !SYNC_PACKAGES.matcher(caller.function()).lookingAt()
                && calleeOf(call)
                        .map(callee ->
                                !isGenerated(callee) && callOf(callee.name(), 0).isPresent())
                        .orElse(true);
    }

    private Optional<Function> calleeOf(Instruction call) {
        return call.getOp0Kind() == OpKind.NEAR_BRANCH64 ? table.functionAt(call.getNearBranch64()) : Optional.empty();
    }

    /** Leaves out the calls of other libraries, so that logging adds no sites. */
    private Optional<Operation> callOf(String callee, int line) {
        String statement = STATEMENTS.get(callee);
        if (statement != null) {
            return Optional.of(new Operation(statement, line));
        }
        return SYNC_PACKAGES.matcher(callee).lookingAt() || isPreempted(callee)
                ? Optional.of(new Operation(simpleName(shortName(callee)), line))
                : Optional.empty();
    }

    private static boolean isAtomic(Instruction instruction) {
        return instruction.getLockPrefix()
                || (instruction.getMnemonic() == Mnemonic.XCHG && instruction.getOp0Kind() == OpKind.MEMORY);
    }
}
