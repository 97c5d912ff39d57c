package laconic.actor.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import laconic.network.ClusterException;
import org.junit.jupiter.api.Test;

class AkkaInternalsTest {

    @Test
    void thisAkkaHasAllParts() throws ClusterException {
        assertThat(AkkaInternals.Parts.find(getClass().getClassLoader())).hasNoNullFieldsOrProperties();
    }

    @Test
    void anAkkaThatLacksAPartIsRefusedInOneSentence() {
        ClassLoader other = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.endsWith("$GossipTick$")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };

        assertThatThrownBy(() -> AkkaInternals.Parts.find(other))
                .isInstanceOf(ClusterException.class)
                .hasMessage(
                        "the Akka on the class path lacks akka.cluster.InternalClusterAction$GossipTick$; Laconic needs Akka 2.8.5, so remove any other release");
    }
}
