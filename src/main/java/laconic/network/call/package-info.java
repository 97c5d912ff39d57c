/** Single requests that need the invitation's key: to the leader, to the keeper, and for files. */
package laconic.network.call;
