// Package fileserver is what the commands sambamon and nfsmon do: each process watches
// one share or one exported directory, and ends when the file server has failed. What
// follows from that is up to who watches the process: a failover group, as a rule.
//
// Options, numbers of messages and their meaning are an interface that scripts depend on;
// see docs/guide/fileserver.md.
//
// A running monitor holds a lock on a file of its ID's name. The kernel knows who holds
// it, and releases it when that process ends, in whatever way: so there is one monitor
// for an ID, and none is taken for alive that is not. The other commands find it by the
// lock and tell it what to do by signals.
package fileserver
