package app;

import org.springframework.boot.SpringApplication;

/** Spring Cloud Vault: starts with the secret `given` as its configuration, and fails without it. */
public final class Main {
    public static void main(String[] arguments) {
        try (var context = SpringApplication.run(Main.class, arguments)) {
            String color = context.getEnvironment().getProperty("color");
            if (!"blue".equals(color)) throw new IllegalStateException("It has started without its secret.");
        }
    }
}
