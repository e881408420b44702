// Package replay brings into a cluster what it went on without: after two
// histories came to be, the events of the one that lost.
//
// The other history is read from a stopped manager's data directory, or from a
// backup, and stays as it is. What follows the last milestone that both
// histories share is copied, and brought to its end there: the log's last entries are
// applied and the spool is taken in, as the manager itself would have done. So
// nothing that it had received is missing, and everything is an event.
//
// Each of these events is then looked for in the cluster, which has most of them from its
// other manager: by the rules of de-duplication, by times of arrival and receiving
// managers (dedup.Matcher). Events that it has get the copies that they lack; the others
// are made. The cluster takes such steps in order and once ([futago.ReplayBatch]), so
// an interrupted replay goes on where it was.
//
// Settings, users, tokens, maintenance and switches are never brought in. They are compared, and
// the differences are what the [Report] is for.
package replay
