import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.spi.ToolProvider;

/**
 * Runs javac many times in one JVM, so that it warms up only once. Each line of the input names a file that has one
 * argument per line. The output repeats the lines whose compilation succeeded.
 */
final class BatchCompiler {
    private BatchCompiler() {}

    public static void main(String[] args) throws IOException {
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            Path file = Path.of(input.nextLine());
            String[] arguments = Files.readAllLines(file).toArray(String[]::new);
            if (javac.run(System.err, System.err, arguments) == 0) {
                System.out.println(file);
            }
        }
    }
}
