// Package platform holds what differs between Linux and the systems on which only a fake node can run.
package platform

// PortFile is in the run directory of a fake node on other systems than Linux. It names a port of 127.0.0.1.
const PortFile = "fake.port"
