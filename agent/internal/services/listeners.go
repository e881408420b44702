package services

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"io/fs"
	"iter"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// listener is a listening socket. It has either an address or a path.
type listener struct {
	inode   string
	address netip.AddrPort
	path    string
}

// rows yields the fields of a table's lines below its heading. A missing table has none.
func rows(root fs.FS, name string) iter.Seq[[]string] {
	return func(yield func([]string) bool) {
		f, err := root.Open(name)
		if err != nil {
			return
		}
		defer f.Close()
		lines := bufio.NewScanner(f)
		lines.Scan()
		for lines.Scan() {
			if !yield(strings.Fields(lines.Text())) {
				return
			}
		}
	}
}

// tcpListeners stops at the first connection. The kernel lists those after all listeners, and a busy host has very many.
func tcpListeners(root fs.FS) (list []listener) {
	const local, state, inode, listening = 1, 3, 9, "0A"
	for _, table := range []string{"proc/net/tcp", "proc/net/tcp6"} {
		for row := range rows(root, table) {
			if len(row) <= inode || row[state] != listening {
				break
			}
			if address, valid := parseAddress(row[local]); valid {
				list = append(list, listener{inode: row[inode], address: address})
			}
		}
	}
	return list
}

// parseAddress reads an address whose 32-bit words are in the host's byte order.
func parseAddress(text string) (_ netip.AddrPort, valid bool) {
	host, portText, _ := strings.Cut(text, ":")
	raw, errHost := hex.DecodeString(host)
	port, errPort := strconv.ParseUint(portText, 16, 16)
	if errHost != nil || errPort != nil || len(raw)%4 != 0 {
		return netip.AddrPort{}, false
	}
	for word := range slices.Chunk(raw, 4) {
		binary.NativeEndian.PutUint32(word, binary.BigEndian.Uint32(word))
	}
	address, valid := netip.AddrFromSlice(raw)
	return netip.AddrPortFrom(address.Unmap(), uint16(port)), valid
}

// unixListeners leaves out the sockets that the agent cannot reach by a path, as those in a container.
func unixListeners(root fs.FS) (list []listener) {
	const flags, inode, path, accepting = 3, 6, 7, "00010000"
	for row := range rows(root, "proc/net/unix") {
		if len(row) != path+1 || row[flags] != accepting || !strings.HasPrefix(row[path], "/") {
			continue
		}
		if _, err := fs.Stat(root, row[path][1:]); err == nil {
			list = append(list, listener{inode: row[inode], path: row[path]})
		}
	}
	return list
}

// Address returns where the host itself reaches a port: on localhost, unless the service listens only elsewhere.
func Address(root fs.FS, port uint16) netip.Addr {
	localhost := netip.AddrFrom4([4]byte{127, 0, 0, 1})
	var others []netip.Addr
	for _, l := range tcpListeners(root) {
		switch a := l.address.Addr(); {
		case l.address.Port() != port:
		case a == localhost, a == netip.IPv4Unspecified():
			return localhost
		case a.IsUnspecified(): // it may not accept IPv4
			others = slices.Insert(others, 0, netip.IPv6Loopback())
		default:
			others = append(others, a)
		}
	}
	return append(others, localhost)[0]
}
