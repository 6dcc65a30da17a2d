package io.matriarch.agent.callback;

import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.NamedSetting;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** One call of a user's command. */
public record Callback(Action action, Role role) {

    /** The first argument. */
    public enum Action {
        ON_START(NamedSetting.ON_START),
        ON_STOP(NamedSetting.ON_STOP),
        ON_RESTART(NamedSetting.ON_RESTART),
        ON_RELOAD(NamedSetting.ON_RELOAD),
        ON_ROLE_CHANGE(NamedSetting.ON_ROLE_CHANGE);

        @SuppressWarnings("ImmutableEnumChecker") // its parser has no state
        private final NamedSetting<List<String>> setting;

        Action(NamedSetting<List<String>> setting) {
            this.setting = setting;
        }
    }

    /** The second argument, in the words of Patroni 4. */
    public enum Role {
        PRIMARY,
        REPLICA,
        STANDBY_LEADER
    }

    /** The declared command followed by action, role and scope; empty if none is declared. */
    Optional<List<String>> command(ClusterSettings settings, ClusterName scope) {
        return settings.value(action.setting)
                .map(words -> Stream.concat(words.stream(), Stream.of(word(action), word(role), scope.value()))
                        .toList());
    }

    /** The inventory key of its command. */
    String key() {
        return action.setting.key();
    }

    @Override
    public String toString() {
        return word(action) + " " + word(role);
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
