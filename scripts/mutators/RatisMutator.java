import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.TryTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.classinfo.ClassName;
import org.pitest.classpath.ClassloaderByteArraySource;
import org.pitest.mutationtest.engine.Location;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.MutationIdentifier;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;

/**
 * Mutates Ratis with PIT's engine for {@code scripts/mutate-servers}. Given only the directory of a sample, it prints
 * all sites. Given also the ids of some, it writes a build for each, and the control.
 */
final class RatisMutator {
    /** A forced condition resembles a forgotten check, and is harder to detect than a negated one. */
    private static final List<String> OPERATORS = List.of(
            "CONDITIONALS_BOUNDARY",
            "REMOVE_CONDITIONALS",
            "INCREMENTS",
            "INVERT_NEGS",
            "MATH",
            "VOID_METHOD_CALLS",
            "RETURNS");

    private static final Pattern INCLUDED_CLASSES = Pattern.compile("org/apache/ratis/("
            + "server/(impl|leader|raftlog|storage)/|statemachine/impl/SimpleStateMachineStorage"
            + "|grpc/server/Grpc(LogAppender|ServerProtocolService)).*\\.class");
    private static final Pattern EXCLUDED_CLASSES =
            Pattern.compile("Metrics|Tracer|Jmx|DataStream|MessageStream|RaftServerProxy|/memory/");

    /** Logs, metrics, traces, assertions and hooks for tests. */
    private static final Pattern DIAGNOSTIC_NAMES = Pattern.compile(
            "LOG|LogUtils|BatchLogger|Preconditions|CodeInjectionForTesting|hashCode|requireNonNull|to\\w*String"
                    + "|\\w*([mM]etric|[tT]racer|[jJ]mx|[tT]imerContext|Timekeeper|ForTest)\\w*");

    /** Lines whose branches and calls the compiler generates, to close resources or to iterate. */
    private static final Pattern GENERATED = Pattern.compile("}( catch.*| finally.*)?|try ?\\(.*|for ?\\([^;]*:[^;]*");

    /** Matches a line, a tab and a description if the mutant returns what the line does. */
    private static final Pattern EQUIVALENT = Pattern.compile(
            ".*(?:return|->) (true|false|null|0|Optional.empty|Collections.empty\\w+)L?(?:\\(\\))?[;,)].*"
                    + "\t.*return.* with \\1.*",
            Pattern.CASE_INSENSITIVE);

    private final ClassByteArraySource classFiles = ClassloaderByteArraySource.fromContext();
    private final Mutater engine = new GregorMutater(classFiles, method -> true, Mutator.fromStrings(OPERATORS));
    private final Map<ClassName, Path> jarOfClass = new TreeMap<>();
    private final Map<String, RatisSource> sources = new HashMap<>();
    private final List<MutationSite> sites = new ArrayList<>();
    private final Path directory;
    private final List<Path> jars;

    private record MutationSite(MutationIdentifier id, String file, int line, String description) {}

    private RatisMutator(Path directory) throws IOException {
        this.directory = directory;
        try (Stream<Path> files = Files.list(directory.resolve("builds/release"))) {
            jars = files.toList();
        }
        for (Path jar : jars) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                zip.stream()
                        .map(ZipEntry::getName)
                        .filter(INCLUDED_CLASSES.asMatchPredicate())
                        .filter(EXCLUDED_CLASSES.asPredicate().negate())
                        .forEach(name -> jarOfClass.put(ClassName.fromString(name.replace(".class", "")), jar));
            }
        }
        for (ClassName name : jarOfClass.keySet()) {
            findSites(name);
        }
    }

    public static void main(String[] arguments) throws IOException {
        RatisMutator mutator = new RatisMutator(Path.of(arguments[0]));
        if (arguments.length == 1) {
            mutator.printSites();
        } else {
            mutator.writeBuilds(List.of(arguments).subList(1, arguments.length));
        }
    }

    private void findSites(ClassName name) throws IOException {
        Map<List<Object>, List<MutationDetails>> alike = new LinkedHashMap<>();
        for (MutationDetails mutation : engine.findMutations(name)) {
            List<Object> key =
                    List.of(mutation.getId().getLocation(), mutation.getLineNumber(), mutation.getDescription());
            alike.computeIfAbsent(key, first -> new ArrayList<>()).add(mutation);
        }
        for (List<MutationDetails> mutations : alike.values()) {
            addSites(mutations);
        }
    }

    /** Takes the mutations that have the same line and description. */
    private void addSites(List<MutationDetails> alike) throws IOException {
        MutationDetails first = alike.get(0);
        String file = first.getClassName().getPackage().asInternalName() + "/" + first.getFilename();
        if (!sources.containsKey(file)) {
            sources.put(file, new RatisSource(directory.resolve("sources").resolve(file)));
        }
        RatisSource source = sources.get(file);
        int line = first.getLineNumber();
        String description = first.getDescription().replaceAll(" for \\S+::\\S+|\\w+/|removed conditional - ", "");
        if (line == 0
                || first.getMethod().equals("<clinit>")
                || source.diagnostic.get(line)
                || GENERATED.matcher(source.text(line)).matches()
                || EQUIVALENT.matcher(source.text(line) + "\t" + description).matches()) {
            return;
        }
        if (source.inFinally.get(line)) {
            // The compiler copies the block for each way out of the try statement.
            List<Integer> copies =
                    alike.stream().map(MutationDetails::getFirstIndex).toList();
            MutationIdentifier id = new MutationIdentifier(first.getId().getLocation(), copies, first.getMutator());
            sites.add(new MutationSite(id, file, line, description));
            return;
        }
        for (int i = 0; i < alike.size(); i++) {
            String ordinal = alike.size() == 1 ? "" : " (" + (i + 1) + " of " + alike.size() + ")";
            sites.add(new MutationSite(alike.get(i).getId(), file, line, description + ordinal));
        }
    }

    private void printSites() {
        int id = 0;
        for (MutationSite site : sites) {
            String method = site.id().getLocation().getMethodName();
            String text = sources.get(site.file()).text(site.line());
            System.out.printf(
                    "%s\t%s\t%s\t%s\t%s\t%s%n", ++id, site.file(), site.line(), method, site.description(), text);
        }
    }

    private void writeBuilds(List<String> ids) throws IOException {
        for (String id : ids) {
            MutationIdentifier mutation = sites.get(Integer.parseInt(id) - 1).id();
            byte[] mutated = engine.getMutation(mutation).getBytes();
            writeBuild(id, Map.of(mutation.getClassName(), mutated));
        }
        Map<ClassName, byte[]> marked = new TreeMap<>();
        sites.stream()
                .map(MutationSite::id)
                .collect(Collectors.groupingBy(MutationIdentifier::getClassName))
                .forEach((name, mutations) -> marked.put(name, mark(name, mutations)));
        writeBuild("control", marked);
    }

    /** Inserts a NOP at each site, so that a search counts its line as changed. */
    private byte[] mark(ClassName name, List<MutationIdentifier> mutations) {
        ClassNode type = new ClassNode();
        new ClassReader(classFiles.getBytes(name.asJavaName()).orElseThrow()).accept(type, ClassReader.EXPAND_FRAMES);
        for (MethodNode method : type.methods) {
            Location location = new Location(name, method.name, method.desc);
            AbstractInsnNode[] instructions = method.instructions.toArray();
            mutations.stream()
                    .filter(mutation -> mutation.getLocation().equals(location))
                    .flatMap(mutation -> mutation.getIndexes().stream())
                    .distinct()
                    .map(index -> instructions[index - 1]) // PIT counts from 1
                    .forEach(instruction -> method.instructions.insertBefore(instruction, new InsnNode(Opcodes.NOP)));
        }
        ClassWriter writer = new ClassWriter(0);
        type.accept(writer);
        return writer.toByteArray();
    }

    private void writeBuild(String id, Map<ClassName, byte[]> replacements) throws IOException {
        Path build = Files.createDirectory(directory.resolve("builds").resolve(id));
        for (Path jar : jars) {
            Path copy = build.resolve(jar.getFileName());
            List<ClassName> replaced = replacements.keySet().stream()
                    .filter(name -> jarOfClass.get(name).equals(jar))
                    .toList();
            if (replaced.isEmpty()) {
                Files.createLink(copy, jar);
                continue;
            }
            try (FileSystem zip = FileSystems.newFileSystem(Files.copy(jar, copy))) {
                for (ClassName name : replaced) {
                    Files.write(zip.getPath(name.asInternalName() + ".class"), replacements.get(name));
                }
            }
        }
    }

    /** A source file, with the numbers of the lines that are only diagnostic or are in a finally block. */
    private static final class RatisSource extends TreeScanner<Void, Void> {
        private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
        private static final StandardJavaFileManager FILES =
                COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8);

        final BitSet diagnostic = new BitSet();
        final BitSet inFinally = new BitSet();
        private final List<String> lines;
        private final CompilationUnitTree unit;
        private final SourcePositions positions;

        RatisSource(Path file) throws IOException {
            lines = Files.readAllLines(file);
            JavacTask task = (JavacTask)
                    COMPILER.getTask(null, FILES, null, List.of("-proc:none"), null, FILES.getJavaFileObjects(file));
            unit = task.parse().iterator().next();
            positions = Trees.instance(task).getSourcePositions();
            scan(unit, null);
        }

        String text(int line) {
            return lines.get(line - 1).strip().replace('\t', ' ');
        }

        @Override
        public Void scan(Tree tree, Void unused) {
            if (tree instanceof TryTree statement && statement.getFinallyBlock() != null) {
                addLines(statement.getFinallyBlock(), inFinally);
            } else if (!(tree instanceof BlockTree) && isDiagnostic(tree)) {
                addLines(tree, diagnostic);
            }
            return super.scan(tree, unused);
        }

        private void addLines(Tree tree, BitSet set) {
            long first = unit.getLineMap().getLineNumber(positions.getStartPosition(unit, tree));
            long last = unit.getLineMap().getLineNumber(positions.getEndPosition(unit, tree));
            set.set((int) first, (int) last + 1);
        }

        private static boolean isDiagnostic(Tree tree) {
            if (tree instanceof MethodTree method) {
                return DIAGNOSTIC_NAMES.matcher(method.getName()).matches();
            } else if (tree instanceof BlockTree block) {
                return block.getStatements().stream().allMatch(RatisSource::isDiagnostic);
            } else if (tree instanceof IfTree branch) {
                return (hasDiagnosticName(branch.getCondition()) || isDiagnostic(branch.getThenStatement()))
                        && (branch.getElseStatement() == null || isDiagnostic(branch.getElseStatement()));
            }
            return tree instanceof ExpressionStatementTree statement && hasDiagnosticName(statement.getExpression());
        }

        /** Looks at the names in a chain of calls, without the arguments. */
        private static boolean hasDiagnosticName(Tree tree) {
            if (tree instanceof ParenthesizedTree enclosed) {
                return hasDiagnosticName(enclosed.getExpression());
            } else if (tree instanceof MethodInvocationTree call) {
                return hasDiagnosticName(call.getMethodSelect());
            } else if (tree instanceof MemberSelectTree member) {
                return DIAGNOSTIC_NAMES.matcher(member.getIdentifier()).matches()
                        || hasDiagnosticName(member.getExpression());
            }
            return tree instanceof IdentifierTree name
                    && DIAGNOSTIC_NAMES.matcher(name.getName()).matches();
        }
    }
}
