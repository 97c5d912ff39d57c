/** A member's HTTP endpoints: metrics, health, the live page and the runs. Begin with {@link laconic.cluster.web.MemberPages}. */
package laconic.cluster.web;
