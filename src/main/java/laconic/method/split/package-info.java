/** Combines the workers' updates by their mean in a layer's steep directions, and their sum in all others. Read {@link SplitRule} first, and {@link PeerRule} for gossip. */
package laconic.method.split;
