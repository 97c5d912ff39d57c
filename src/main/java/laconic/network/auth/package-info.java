/** Who may take part in a run: certificates, tokens and invitations. */
package laconic.network.auth;
