package mirrorlab

// The steps in this file follow "Maintain the mirror" in docs/guide/fileserver.md.

// stopService ends futago-groups as systemctl stop would, and waits for it.
func (s *fileServer) stopService(g *guest) {
	s.at(s.in(g), `rm /etc/futago/enabled; pid=$(cat /run/serve.pid); kill $pid
		while [ -e /proc/$pid ]; do sleep 0.2; done`)
}

func (s *fileServer) startService(g *guest) { s.at(s.in(g), "touch /etc/futago/enabled; sync") }

// standbyShutsDown has a script answer for systemd, which the guests lack. No manager runs
// meanwhile, so writes would wait if DRBD had lost its peer without notice.
func (s *fileServer) standbyShutsDown() {
	s.at(s.in(s.standby), `printf '#!/bin/sh\necho stopping\n' >/usr/bin/systemctl.new; chmod +x /usr/bin/systemctl.new
		mv /usr/bin/systemctl.new /usr/bin/systemctl; mkdir -p /run/systemd/system`)
	s.must(s.cluster.Lab.Host("a").Kill9())
	s.must(s.cluster.Lab.Host("b").Kill9())
	s.stopService(s.standby)
	s.await(s.in(s.active), "drbdadm dstate data", "UpToDate/Outdated")
	s.serves()
	s.cluster.Start("a")
	s.cluster.Start("b")
	s.at(s.in(s.standby), "rm -r /usr/bin/systemctl /run/systemd")
	s.degraded()
	s.startService(s.standby)
}

func (s *fileServer) fileSystemIsChecked() {
	s.at(s.cli(s.active), "futago groups stop files --wait")
	s.t.Log(s.at(s.in(s.active), "drbdadm primary data && fsck -fp /dev/drbd0; drbdadm secondary data"))
	s.at(s.cli(s.active), "futago groups start files")
	s.serves()
	s.followPrimary()
}

func (s *fileServer) filesAreRescued() {
	s.stopService(s.standby)
	s.at(s.in(s.standby), `drbdadm down data
		mount -t ext4 -o ro,noload /dev/dm-0 /mnt
		cp -a /mnt/.samba/smb.conf /root/rescued; umount /mnt`)
	s.degraded()
	s.startService(s.standby)
}

// standbyIsReplaced leaves it an empty disk, and no note about its copy.
func (s *fileServer) standbyIsReplaced() {
	s.stopService(s.standby)
	s.at(s.in(s.standby), `drbdadm down data; rm -r /var/lib/futago-mirrors/*
		blkdiscard --force --zeroout --length 128M /dev/vda; drbdadm create-md data`)
	s.degraded()
	s.startService(s.standby)
	s.healthy()
	s.move()
	s.serves()
	s.must(s.client.verify(s.t.Context(), s.client.files()[s.kept:]))
}

func (s *fileServer) disksGrow() {
	const blocks = "stat -f -c %b /srv/files"
	before := s.at(s.in(s.active), blocks)
	for _, g := range []*guest{s.active, s.standby} {
		s.at(s.in(g), "dmsetup reload disk --table '0 327680 linear /dev/vda 0'; dmsetup resume disk --noudevsync --nolockfs")
	}
	s.at(s.in(s.active), "drbdadm resize data && resize2fs /dev/drbd0")
	s.healthy()
	s.move()
	s.at(s.in(s.active), "[ $("+blocks+") -gt "+before+" ]")
}
