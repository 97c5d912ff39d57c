package laconic.job;

/** A part of a machine that decides. Its {@link Host} calls one method at a time. An exception ends it, and goes to its parent. */
public interface StateMachine<E> {

    void start();

    void on(E event);
}
