package prober

import (
	"io"
	"net"
	"strings"
)

// opening is the first exchange of a protocol. It needs no account.
type opening struct {
	trait   string
	request string
	// size is the least that a reply has.
	size    int
	isReply func(reply string) bool
}

// openings are by port.
var openings = map[uint16]opening{
	// A negotiation that offers SMB 1 and all later versions. An SMB 1 header has a flag for replies.
	445: {
		"smb",
		"\x00\x00\x00\x45\xffSMBr\x00\x00\x00\x00\x18\x01\xc8" + strings.Repeat("\x00", 20) + "\x00\x22\x00\x02NT LM 0.12\x00\x02SMB 2.002\x00\x02SMB 2.???\x00",
		14, func(r string) bool { return r[4:8] == "\xfeSMB" || r[4:8] == "\xffSMB" && r[13]&0x80 != 0 },
	},
	// An X.224 connection request in a TPKT, and its confirmation.
	3389: {
		"rdp",
		"\x03\x00\x00\x13\x0e\xe0\x00\x00\x00\x00\x00\x01\x00\x08\x00\x03\x00\x00\x00",
		6, func(r string) bool { return r[:2] == "\x03\x00" && r[5]&0xf0 == 0xd0 },
	},
	// An SSLRequest, whose reply is a single letter.
	5432: {
		"postgresql",
		"\x00\x00\x00\x08\x04\xd2\x16\x2f",
		1, func(r string) bool { return r == "S" || r == "N" },
	},
}

func (o opening) succeeds(c net.Conn) bool {
	_, err := io.WriteString(c, o.request)
	if err != nil {
		return false
	}
	reply := make([]byte, 64)
	n, err := io.ReadAtLeast(c, reply, o.size)
	return err == nil && o.isReply(string(reply[:n]))
}
