/** A stand-in for the daemon, for the unit tests of programs that lead or follow. */
package bellwether.testing;
