/** Which stored run a command means, and how that run goes on. Begin with {@link laconic.job.resume.RunChoice}. */
package laconic.job.resume;
