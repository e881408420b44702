// Package tickle makes the clients of a floating address notice at once that it has
// moved to another host.
//
// A client with a TCP connection to the host that had the address learns of the move
// when it sends something and has to repeat it, after 200 ms at best; one that waits for
// an answer, only when it loses patience. So the new holder sends each of them segments
// that fit no connection. By the rules of TCP a client answers with what it expects. The
// new holder's kernel knows of no such connection and says so, the client's program hears
// that its connection was reset, and connects anew. Clustered file servers do the same.
//
// # Who is told
//
// The host with the addresses keeps a book of its connections there, and the other one
// asks five times a second who is new in it. So a client is known when its host loses its
// power. Whoever takes the addresses asks once more, if there is still somebody
// to answer.
//
// The book has connection requests (SYN) too, which the kernel notes as they come. One that
// comes while no host has the address is lost, and TCP repeats it after a second. The
// same segments make Linux repeat it at once.
//
// An address that goes with a disk, as that of a file server, has its book there; see [Keep].
//
// # Order
//
// A client is told when the new holder has the address and has announced it, so its
// next request finds the new holder. The old holder's kernel would like to say good-bye to
// its clients, which brings them back too early. Once that host knows that it has lost the
// addresses, its gate (see package address) keeps everything in; what is left of the
// connections is ended behind it some seconds later. Only when a manager process dies is its
// kernel faster. Then the clients come back while nobody listens, and are not refused but
// left without an answer, like all who come in the gap.
//
// # Limits
//
// A wrong or an old entry costs a few packets: a client with a living connection confirms
// it, one without refuses what was never there. Only the floating addresses are ever
// spoken for, and only by the host that has them.
//
// A client hears such segments twice in half a second at the most. If the addresses
// move faster, it is told with the second round, 1.5 s after the move.
package tickle
