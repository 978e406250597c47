/** Lets one process among a few hosts do the work. Begin with {@link bellwether.Election}. */
module bellwether.client {
    requires static java.management;

    exports bellwether;
    exports bellwether.testing;
}
