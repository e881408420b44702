// Package address moves the floating addresses: those that the leading
// manager's host has beside its own, so that senders and browsers always find
// the leader. It does what it is told; when is for the controller to say.
//
// # The gate
//
// A host may have the addresses only for as long as it can prove that it leads,
// and nobody can tell a frozen process to give them up. So the kernel keeps the
// time: rules of nftables drop whatever is for or from a floating address, and
// every ARP packet that says where it is, unless a set has an element in it; the
// element has a time-out. [Holder.Hold] moves the time-out on. When nobody does,
// the kernel alone falls silent, established connections included, and never
// after the deadline. Neighbour discovery is IPv6 and goes through the same rules.
//
// Two sets take turns: one holds while the other one is written, because some
// kernels (before 6.17) can find neither the old nor the new state of a set for an
// instant. And the kernel is told of a later deadline only when a quarter of the
// time is over, not at each Hold: every change makes a running "nft list ruleset"
// start again, which at a hundred changes a second never ends where there are
// many rules. So a host whose controller is frozen falls silent up to a quarter
// of the time early.
//
// Beside that, the address itself has a lifetime of a few seconds in the kernel
// and is renewed each second; so it vanishes when the controller is dead.
//
// The rules look only at what is for this host or from it, on all its
// interfaces. What it forwards or bridges for others is not touched, nor is its
// own traffic to a floating address that another host has.
//
// # Taking an address
//
// [Holder.Take] first asks on the link whether anybody has the address, then
// adds it, opens the gate and announces it, and repeats the announcement. While
// the address is held, a host that claims it too is reported with its hardware
// address, and answered with another announcement.
//
// # Limits
//
// The deadline is kept on the monotonic clock. A virtual machine that is paused
// and goes on does not know of the pause, and answers for the rest of its time.
//
// An announcement that a process was about to send when it was frozen still goes
// out when it goes on. The rightful holder hears it and announces itself again.
//
// Several holders may be open on a host, in one process or more, each with a gate of its own
// ([Options] Table) and other addresses.
package address
