/** A member's HTTP routes: metrics, health, the live page and the runs. Begin with {@link laconic.actor.web.MemberPages}. */
package laconic.actor.web;
