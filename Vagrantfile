# `vagrant up` starts two managers and forms a cluster of them. `make lab` adds a third machine
# as the witness. See docs/guide/install.md.
require "shellwords"

network = "192.168.56" # VirtualBox allows this one by default
# FUTAGO_BOX is a file, a URL or a name. Without it, a box from `make box` precedes Debian's.
choose_box = lambda do |config, built|
  box = ENV.fetch("FUTAGO_BOX", File.join(__dir__, "build", built))
  if File.file?(box)
    config.vm.box = "futago-#{File.mtime(box).to_i}" # Vagrant caches boxes by name
    config.vm.box_url = "file://#{File.expand_path(box)}"
  elsif ENV.key?("FUTAGO_BOX")
    config.vm.box = box
  end
end
machines = { "a" => 10, "b" => 11 }
if ENV["FUTAGO_LAB_WITNESS"] == "vm" || Dir.glob(".vagrant/machines/witness/*/id", base: __dir__).any?
  machines = { "witness" => 5 }.merge(machines)
end
lab = ["bash", File.join(__dir__, "packaging", "lab.sh")]
ENV["VAGRANT_NO_PARALLEL"] = "yes" # the cluster is formed after the last machine has started

Vagrant.configure("2") do |config|
  config.vm.box = "debian/bookworm64"
  config.vm.box_check_update = false
  config.vm.boot_timeout = 900
  config.vm.synced_folder ".", "/vagrant", disabled: true

  config.vm.provider "virtualbox" do |machine, override|
    choose_box.call(override, "futago-virtualbox.box")
    machine.cpus = 1
    machine.memory = 1024
  end
  config.vm.provider "libvirt" do |machine, override|
    machine.cpus = 1
    machine.memory = 1024
    # /dev/kvm can exist where it cannot run a guest.
    if RUBY_PLATFORM.include?("x86_64") && %w[kvm_intel kvm_amd].none? { |m| File.exist?("/sys/module/#{m}") }
      machine.driver = "qemu"
      machine.cpu_mode = "custom"
      machine.cpu_model = "qemu64"
      # With randomised addresses, QEMU translates the libraries again for each new process.
      machine.qemuargs value: "-smbios"
      machine.qemuargs value: "type=11,value=io.systemd.credential:sysctl.extra=kernel.randomize_va_space=0"
    end
    # Otherwise vagrant-libvirt answers `halt --force` with an orderly shutdown, not a power cut.
    override.vm.graceful_halt_timeout = 0 if (ARGV & %w[-f --force]).any?
    choose_box.call(override, "futago.box")
  end

  machines.each do |name, last|
    config.vm.define name do |host|
      host.vm.hostname = "futago-#{name}"
      # libvirt's DHCP range would include the floating address.
      host.vm.network "private_network", ip: "#{network}.#{last}", libvirt__dhcp_enabled: false
      host.trigger.after :destroy do |trigger|
        trigger.run = { inline: Shellwords.join(lab + ["--clean"]) }
      end
      next unless name == "b"

      host.trigger.after :up, :reload, :provision do |trigger|
        trigger.name = "Futago cluster"
        trigger.run = { inline: Shellwords.join(lab + [network, machines.key?("witness") ? "vm" : ENV.fetch("FUTAGO_LAB_WITNESS", "host")]) }
      end
    end
  end
end
