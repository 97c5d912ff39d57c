/** What a command says to train, and how the machines agree on it. Begin with {@link laconic.job.setup.JoinSetup}. */
package laconic.job.setup;
