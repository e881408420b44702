// SPDX-License-Identifier: GPL-2.0 OR MIT
// A guest probe as a kernel module: it writes a record for each call of a function.
// Build it for the guest's kernel: make -C /lib/modules/RELEASE/build M=$PWD

// Messages that begin with the module's name become records.
#define pr_fmt(fmt) KBUILD_MODNAME ": " fmt

#include <linux/kprobes.h>
#include <linux/module.h>
#include <linux/sched.h>

static char *symbol = "do_mkdirat";
module_param(symbol, charp, 0444);
MODULE_PARM_DESC(symbol, "the kernel function to probe");

static int on_call(struct kprobe *probe, struct pt_regs *regs)
{
	pr_info("%s (pid %d) called %s\n", current->comm, current->tgid, symbol);
	return 0;
}

static struct kprobe probe = { .pre_handler = on_call };

static int __init example_init(void)
{
	probe.symbol_name = symbol;
	return register_kprobe(&probe);
}

static void __exit example_exit(void)
{
	unregister_kprobe(&probe);
}

module_init(example_init);
module_exit(example_exit);
MODULE_DESCRIPTION("Example of a Futago guest probe");
MODULE_LICENSE("Dual MIT/GPL");
