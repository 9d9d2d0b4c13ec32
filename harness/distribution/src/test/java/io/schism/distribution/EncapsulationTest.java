package io.schism.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import io.schism.cli.Main;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that {@code internal} packages stay within their module, and that the API exposes only API types. */
@Tag("ci")
class EncapsulationTest {
    @Test
    void noClassUsesTheInternalsOfAnotherModule() {
        assertThat(ArchitectureTest.CLASSES.stream()
                        .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                        .filter(use -> isIn("internal", use.getTargetClass())
                                && !module(use.getTargetClass()).equals(module(use.getOriginClass())))
                        .map(Dependency::getDescription))
                .isEmpty();
    }

    @Test
    void theApiExposesOnlyApiTypes() {
        List<JavaClass> api = api();

        assertThat(api).isNotEmpty();
        assertThat(api.stream()
                        .flatMap(type -> exposedBy(type)
                                .filter(EncapsulationTest::isHidden)
                                .map(hidden -> type.getName() + " exposes " + hidden.getName()))
                        .distinct())
                .isEmpty();
    }

    /** Returns the types of the public API, including nested ones. */
    static List<JavaClass> api() {
        return ArchitectureTest.CLASSES.stream()
                .filter(type -> isVisible(type) && !isHidden(type))
                // The launcher and the commands call this class; users do not.
                .filter(type -> !type.isEquivalentTo(Main.class))
                .toList();
    }

    /** Returns the types in the supertypes and in the public and protected members, with their type arguments. */
    static Stream<JavaClass> exposedBy(JavaClass type) {
        List<JavaType> exposed = new ArrayList<>(type.getInterfaces());
        type.getSuperclass().ifPresent(exposed::add);
        exposed.addAll(type.getTypeParameters());
        type.getFields().stream().filter(EncapsulationTest::isOpen).forEach(field -> exposed.add(field.getType()));
        for (JavaCodeUnit method : type.getCodeUnits()) {
            if (isOpen(method)) {
                exposed.add(method.getReturnType());
                exposed.addAll(method.getParameterTypes());
                exposed.addAll(method.getExceptionTypes());
            }
        }
        return exposed.stream().flatMap(each -> each.getAllInvolvedRawTypes().stream());
    }

    private static boolean isVisible(JavaClass type) {
        return isOpen(type)
                && type.getEnclosingClass().map(EncapsulationTest::isVisible).orElse(true);
    }

    private static boolean isOpen(HasModifiers member) {
        return member.getModifiers().contains(JavaModifier.PUBLIC)
                || member.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static boolean isHidden(JavaClass type) {
        return isIn("internal", type) || isIn("spi", type);
    }

    private static boolean isIn(String segment, JavaClass type) {
        return type.getBaseComponentType().getPackageName().matches("io\\.schism\\.\\w+\\." + segment + "(\\..+)?");
    }

    private static String module(JavaClass type) {
        return type.getBaseComponentType().getPackageName().split("\\.")[2];
    }
}
