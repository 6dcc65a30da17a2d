package io.matriarch.core.text;

import io.matriarch.protocol.id.InstanceId;
import java.util.Collection;
import java.util.stream.Collectors;

/** Lists members in a message. */
public final class MemberNames {

    private MemberNames() {}

    public static String names(Collection<InstanceId> instances) {
        return instances.stream().map(InstanceId::value).collect(Collectors.joining(", "));
    }
}
