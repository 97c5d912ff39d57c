package laconic;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.jar.JarFile;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Hides the libraries' manifests from Akka. Each actor system would read them all to compare Akka's versions, which takes most of its
 * start. Maven's enforcer compares the versions, and the users' jar has only one manifest. JUnit finds this extension as a service.
 */
public final class HiddenManifests implements BeforeAllCallback {

    private static final ClassLoader LOADER = new ClassLoader(HiddenManifests.class.getClassLoader()) {
        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals(JarFile.MANIFEST_NAME) ? Collections.emptyEnumeration() : super.getResources(name);
        }
    };

    /** The threads of the tests inherit this loader, and Akka takes it from there. */
    @Override
    public void beforeAll(ExtensionContext context) {
        Thread.currentThread().setContextClassLoader(LOADER);
    }
}
