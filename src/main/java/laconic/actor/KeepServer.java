package laconic.actor;

import akka.actor.ActorSystem;

/** The name by which releases from 4b8f47a on know {@link laconic.actor.member.MemberRemoval}. Akka refuses members with another name. */
public final class KeepServer extends laconic.actor.member.MemberRemoval {

    /** Akka looks for this constructor. */
    public KeepServer(ActorSystem system) {
        super(system);
    }
}
