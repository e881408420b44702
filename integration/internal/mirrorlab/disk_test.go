package mirrorlab

import "time"

const suspendDisk = "dmsetup suspend --nolockfs --noflush --noudevsync disk"

// alerts waits for an alert with some texts, which must open within a minute.
func (s *fileServer) alerts(texts ...string) {
	began := time.Now()
	s.await(s.cli(s.standby), "futago alerts -o json", texts...)
	s.t.Logf("%q after %s", texts, time.Since(began).Round(time.Second))
	if time.Since(began) > time.Minute {
		s.t.Error("want the alert within a minute")
	}
}

func (s *fileServer) standbyDiskHangs() {
	const smbd = "cat /run/samba-files/smbd.pid"
	before := s.at(s.in(s.active), smbd)
	s.at(s.in(s.standby), suspendDisk)
	s.alerts("group-mirror", "disk on host "+s.standby.host()+" completes no I/O")
	s.degraded()
	s.writes(30 * time.Second) // until a hung primary would have been moved
	if s.at(s.in(s.active), smbd) != before {
		s.fail("smbd was restarted, want it to continue")
	}
	s.at(s.in(s.standby), "dmsetup resume disk --noudevsync")
}

// activeDiskHangs ends with a reset of that host, because nothing on the hung disk can be stopped.
func (s *fileServer) activeDiskHangs() {
	s.at(s.in(s.active), suspendDisk)
	s.alerts("group-mirror", "disk on host "+s.active.host()+" completes no I/O")
	s.swap()
	s.t.Log(s.await(s.cli(s.active), show, "running on "+s.active.host()))
}

func (s *fileServer) fileSystemIsReadOnly() {
	s.await(s.cli(s.active), "! futago alerts | grep group-down") // of an earlier step
	s.at(s.in(s.active), "mount -o remount,abort /srv/files")
	s.alerts("group-down", "writable")
	s.t.Log(s.await(s.cli(s.active), show, "broken on "+s.active.host()))
	s.at(s.cli(s.active), "futago groups move files")
	s.swap()
}

func (s *fileServer) fileSystemIsFull() {
	const smbd = "cat /run/samba-files/smbd.pid"
	s.await(s.cli(s.active), "! futago alerts | grep group-down") // of an earlier step
	before := s.at(s.in(s.active), smbd)
	s.at(s.in(s.active), "fallocate --length $(($(stat -f -c '%a * %S' /srv/files) - 500000)) /srv/files/.filler")
	s.alerts("group-down", "writable")
	s.at(s.in(s.active), "rm /srv/files/.filler")
	s.await(s.cli(s.active), "! futago alerts | grep group-down")
	if s.at(s.in(s.active), smbd) != before {
		s.fail("smbd was restarted, want only an alert")
	}
}

// blocksDiffer damages the standby's copy behind DRBD's back, and follows the alert's advice.
func (s *fileServer) blocksDiffer() {
	const digest = "dd if=/dev/vda bs=4k skip=25000 count=8 iflag=direct status=none | md5sum"
	s.at(s.in(s.standby), "dd if=/dev/urandom of=/dev/vda bs=4k seek=25000 count=8 oflag=direct")
	s.at(s.in(s.active), "drbdadm verify data")
	s.t.Log(s.await(s.cli(s.active), "futago alerts -o json", "group-mirror", "KiB differ", "drbdadm disconnect data"))
	s.at(s.in(s.standby), "drbdadm disconnect data")
	s.await(s.in(s.standby), digest, s.at(s.in(s.active), digest))
}
