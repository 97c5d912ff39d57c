/** The packets between two endpoints, over one control connection and several bulk connections. Begin with {@link laconic.network.link.Link}. */
package laconic.network.link;
