/**
 * Lets one process among a few hosts do the work, and tells which host leads. It talks to the bellwetherd daemon of its
 * host, which needs Linux. On other systems it works with {@link bellwether.testing.FakeNode} only.
 */
package bellwether;
