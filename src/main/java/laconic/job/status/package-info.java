/** What a running job tells its users: the status, the logs and the live page, as a machine gives them and as a command asks for them. */
package laconic.job.status;
