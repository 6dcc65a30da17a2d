package io.matriarch.simulator.mutation;

import java.lang.classfile.CodeBuilder;
import java.lang.classfile.MethodModel;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/** The {@code this} and the parameters of a rewritten method, which hooks can take as further arguments. */
final class MethodParameters {

    private final List<ClassDesc> types = new ArrayList<>();
    private final String name;

    MethodParameters(ClassDesc owner, MethodModel method) {
        name = method.methodName().stringValue();
        if (!method.flags().has(AccessFlag.STATIC)) {
            types.add(owner);
        }
        types.addAll(method.methodTypeSymbol().parameterList());
    }

    /** Pushes as many of them as {@code wanted} has types. */
    void push(CodeBuilder code, List<ClassDesc> wanted) {
        if (wanted.size() > types.size()) {
            throw new MutationMissed("a hook wants %s, and %s has %s only".formatted(wanted, name, types));
        }
        var slot = 0;
        for (var i = 0; i < wanted.size(); i++) {
            Hook.requireAssignable(wanted.get(i), types.get(i));
            var kind = TypeKind.from(types.get(i));
            code.loadLocal(kind, slot);
            slot += kind.slotSize();
        }
    }
}
