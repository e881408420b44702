// Package isolation is the register of sites that have two hosts and nothing else:
// each manager keeps a copy of the record, and by rule R10 of the package rules the
// copies are one record.
//
// While the managers see each other, a write is in both copies before it is done, and
// a read asks the other manager. A manager whose peer does not answer goes by its own
// copy, if it sees its isolation targets, and neither the other manager nor a floating
// address on any path; its copy says so from then on. When the managers see each other
// again, the copy of the one that was alone wins.
//
// This is NOT SAFE when the network between the managers is cut and both see the
// outside: both go on. Then both copies were written alone, the managers see that when
// they meet, and one history is given up by name ([Register.Apart]). Until copies have
// met, managers must exchange neither votes nor entries.
//
// The third vote "fence" keeps the same copies, and is safe: see fenced.go.
//
// # Time
//
// The rules need one thing of time: a manager that was cut off must have noticed
// before the other one writes alone. So each forgets that it has met the other one
// after a heartbeat time-out and a half without a proof that it is not cut off itself:
// an answer of the other manager, or of its targets. And nobody writes alone before the
// other one was silent for two, unless its host says that no manager runs there. Only
// durations of one clock are compared. What stands still together with its clock, as a
// virtual machine may, does not notice; that is a cut, too.
package isolation
