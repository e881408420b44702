package kmsg

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"
)

// Lines as kernels of these versions wrote them.
var lines = []struct {
	kernel string
	class  Class
	pid    int
	line   string
}{
	{"2.6.32", OutOfMemory, 9682, "Killed process 9682, UID 27, (mysqld) total-vm:47388kB, anon-rss:3744kB, file-rss:80kB"},
	{"3.x", "", 0, "Out of memory: Kill process 2571 (zsh) score 9 or sacrifice child"},
	{"3.x", OutOfMemory, 2689, "Killed process 2689 (su) total-vm:52804kB, anon-rss:328kB, file-rss:208kB"},
	{"4.15", OutOfMemory, 2208, "Killed process 2208 (b.out) total-vm:2108kB, anon-rss:64kB, file-rss:4kB, shmem-rss:0kB"},
	{"5.x", OutOfMemory, 931, "Out of memory: Killed process 931 (firewalld) total-vm:128324kB, anon-rss:120kB, file-rss:128kB, shmem-rss:0kB, UID:0 pgtables:48kB oom_score_adj:0"},
	{"6.1", OutOfMemory, 208, "Memory cgroup out of memory: Killed process 208 (exe) total-vm:1399924kB, anon-rss:101576kB, file-rss:4kB, shmem-rss:6924kB, UID:0 pgtables:300kB oom_score_adj:1000"},
	{"6.1", "", 0, "oom_reaper: reaped process 208 (exe), now anon-rss:0kB, file-rss:0kB, shmem-rss:0kB"},

	{"3.18", HungTask, 9183, "INFO: task aio-last-ref-he:9183 blocked for more than 120 seconds."},
	{"4.4", HungTask, 2918, "INFO: task btrfs:2918 blocked for more than 120 seconds."},
	{"3.x", HungTask, 845, "INFO: task kworker/u:8:845 blocked for more than 120 seconds."},
	{"next", HungTask, 537, "INFO: task (udev-worker):537 blocked for more than 120 seconds."},
	{"4.4", "", 0, `"echo 0 > /proc/sys/kernel/hung_task_timeout_secs" disables this message.`},

	{"3.x", Lockup, 0, "BUG: soft lockup - CPU#1 stuck for 23s! [jbd2/sdb1-8:1795]"},
	{"4.19", Lockup, 0, "watchdog: BUG: soft lockup - CPU#0 stuck for 22s!  [ksoftirqd/0:9]"},
	{"4.13", Lockup, 0, "NMI watchdog: Watchdog detected hard LOCKUP on cpu 27"},
	{"7.2", Lockup, 0, "watchdog: CPU28: Watchdog detected hard LOCKUP on cpu 28"},
	{"3.14", Lockup, 0, "INFO: rcu_sched self-detected stall on CPU"},
	{"6.x", Lockup, 0, "rcu: INFO: rcu_preempt detected stalls on CPUs/tasks:"},

	{"2.6.27", Disk, 0, "end_request: I/O error, dev sda, sector 1758169523"},
	{"4.x", Disk, 0, "print_req_error: I/O error, dev sda, sector 0"},
	{"4.x", Disk, 0, "blk_update_request: critical medium error, dev sdr, sector 612656384"},
	{"5.9", Disk, 0, "blk_update_request: I/O error, dev sdc, sector 0 op 0x1:(WRITE) flags 0x800 phys_seg 0 prio class 0"},
	{"6.x", Disk, 0, "I/O error, dev mmcblk2, sector 0 op 0x1:(WRITE) flags 0x800 phys_seg 1 prio class 2"},
	{"2.6.32", Disk, 0, "Buffer I/O error on device sda3, logical block 33274551"},
	{"5.17", Disk, 0, "Buffer I/O error on dev dm-1, logical block 8388592, async page read"},
	{"5.x", Disk, 0, "nvme nvme0: I/O 460 QID 3 timeout, aborting"},
	{"6.x", Disk, 0, "nvme nvme0: I/O tag 12 (100c) opcode 0x2 (READ) QID 3 timeout, aborting req_op:READ(0) size:4096"},
	{"5.x", Disk, 0, "ata1.00: failed command: READ FPDMA QUEUED"},
	{"2.6.32", "", 0, "end_request: I/O error, dev fd0, sector 0"},
	{"2.6.32", "", 0, "Buffer I/O error on device sr0, logical block 0"},
	{"6.1", "", 0, "sd 0:0:0:0: [sda] Attached SCSI disk"},

	{"3.x", FileSystem, 0, "EXT3-fs (sda1): error: remounting filesystem read-only"},
	{"5.x", FileSystem, 0, "EXT4-fs error (device nvme0n1p2): ext4_lookup:1700: inode #917524: comm rm: iget: checksum invalid"},
	{"5.x", FileSystem, 0, "Aborting journal on device nvme0n1p2-8."},
	{"5.x", FileSystem, 0, "EXT4-fs (nvme0n1p2): Remounting filesystem read-only"},
	{"4.19", FileSystem, 0, "XFS (vdc): Log I/O Error (0x6) detected at xfs_fs_goingdown+0x55/0xb0 (fs/xfs/xfs_fsops.c:452).  Shutting down filesystem."},
	{"6.x", FileSystem, 0, "XFS (sda6): Filesystem has been shut down due to log error (0x2)."},
	{"3.5", FileSystem, 0, "BTRFS info (device sdd): forced readonly"},
	{"6.x", FileSystem, 0, "BTRFS info (device vda state E): forced readonly"},
	{"6.18", "", 0, "EXT4-fs (vda): mounted filesystem 00000000-0000-0000-0000-000000000000 r/w without journal. Quota mode: none."},

	{"5.x", Hardware, 0, "mce: [Hardware Error]: Machine check events logged"},
	{"6.x", Hardware, 0, "mce: [Hardware Error]: CPU 7: Machine Check: 0 Bank 6: baa0000000000118"},
	{"6.x", "", 0, "mce: [Hardware Error]: TSC 0 MISC d01a000000000000 SYND 4d000000 IPID 600b000000000"},
	{"5.x", Hardware, 0, "{1}[Hardware Error]: Hardware error from APEI Generic Hardware Error Source: 2"},
	{"3.x", Hardware, 0, "EDAC MC0: 1 CE memory read error on CPU_SrcID#0_Channel#0_DIMM#0 (channel:0 slot:0 page:0x320 offset:0x0 grain:32 syndrome:0x0 -  area:DRAM err_code:0001:0090 socket:0 channel_mask:1 rank:0)"},
	{"6.x", Hardware, 0, "Memory failure: 0x1000093: recovery action for dirty LRU page: Recovered"},
	{"6.x", "", 0, "EDAC MC: Ver: 3.0.0"},
}

func TestClassify(t *testing.T) {
	for _, l := range lines {
		e, ok := classify(l.line)
		if ok != (l.class != "") || e.Class != l.class || e.PID != l.pid {
			t.Errorf("%s: %q is %q of %d, not %q of %d", l.kernel, l.line, e.Class, e.PID, l.class, l.pid)
		}
	}
}

func TestParse(t *testing.T) {
	for b, want := range map[string]record{
		"6,31468,1823445373,-;port0: entered promiscuous mode\n":                                   {31468, true, "port0: entered promiscuous mode"},
		"3,7,12,-,caller=T42;I/O error, dev sda, sector 8\n SUBSYSTEM=block\n DEVICE=b8:0\n":       {7, true, "I/O error, dev sda, sector 8"},
		"12,5,6,-;Out of memory: Killed process 1 (init)\n":                                        {5, false, "Out of memory: Killed process 1 (init)"},
		`3,8,13,-;INFO: task \xe3\x83\xad\xe3\x82\xb0:9 blocked for more than 120 seconds.` + "\n": {8, true, "INFO: task ログ:9 blocked for more than 120 seconds."},
		`6,9,14,c;one\x0atwo` + "\n":                                                               {9, true, "one"},
		`6,10,15,-;C:\x5cx \xg1 \x`:                                                                {10, true, `C:\x \xg1 \x`},
	} {
		if got, ok := parse(b); !ok || got != want {
			t.Errorf("%q: %+v, %v", b, got, ok)
		}
	}
	for _, b := range []string{"", ";", "6,1,2;x", "x,1,2,-;x", "6,-1,2,-;x", "6,1,2,-"} {
		if got, ok := parse(b); ok {
			t.Errorf("%q is taken: %+v", b, got)
		}
	}
}

func FuzzParse(f *testing.F) {
	for i, l := range lines {
		f.Add(fmt.Sprintf("%d,%d,%d,-;%s\n SUBSYSTEM=block\n", i%16, i, i*1000, l.line))
	}
	f.Add(`6,1,2,-;\x0a\xff\x5cx41\x`)
	f.Fuzz(func(t *testing.T, b string) {
		r, ok := parse(b)
		if !ok {
			return
		}
		if strings.Contains(r.line, "\n") || strings.Contains(b, `\x`) && !utf8.ValidString(r.line) {
			t.Errorf("%q has the line %q", b, r.line)
		}
		if e, ok := classify(r.line); ok && (e.Class == "" || e.Line != r.line || e.PID < 0) {
			t.Errorf("%q is %+v", b, e)
		}
	})
}

// A line as firewalls write them by the thousand.
func BenchmarkClassify_Other(b *testing.B) {
	const line = "IN=eth0 OUT= MAC=52:54:00:12:34:56:52:54:00:65:43:21:08:00 SRC=192.0.2.7 DST=192.0.2.10 LEN=60 TOS=0x00 PREC=0x00 TTL=64 ID=4711 DF PROTO=TCP SPT=40000 DPT=23"
	for b.Loop() {
		classify(line)
	}
}
