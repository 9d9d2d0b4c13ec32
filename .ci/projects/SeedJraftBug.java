import com.alipay.sofa.jraft.core.BallotBox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Seeds a bug into SOFAJRaft: a leader commits an entry as soon as one member has stored it. Writes the changed class
 * to the class directory in the argument. Run it with SOFAJRaft's jars on the class path, which include ASM.
 */
public class SeedJraftBug {
    public static void main(String[] args) throws IOException {
        ClassReader original = new ClassReader(BallotBox.class.getName());
        ClassWriter seeded = new ClassWriter(0);
        original.accept(
                new ClassVisitor(Opcodes.ASM6, seeded) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        return new AlwaysGranted(super.visitMethod(access, name, descriptor, signature, exceptions));
                    }
                },
                0);
        Path file = Path.of(args[0], original.getClassName() + ".class");
        Files.createDirectories(file.getParent());
        Files.write(file, seeded.toByteArray());
    }

    private static final class AlwaysGranted extends MethodVisitor {
        AlwaysGranted(MethodVisitor next) {
            super(Opcodes.ASM6, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            if (name.equals("isGranted")) {
                super.visitInsn(Opcodes.POP);
                super.visitInsn(Opcodes.ICONST_1);
            }
        }
    }
}
