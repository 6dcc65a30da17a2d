package io.matriarch.cluster;

import io.matriarch.protocol.id.InstanceId;
import java.util.Collection;
import java.util.stream.Collectors;

/** Lists members in a message. */
final class MemberNames {

    private MemberNames() {}

    static String names(Collection<InstanceId> instances) {
        return instances.stream().map(InstanceId::value).collect(Collectors.joining(", "));
    }
}
