# Sidekiq in database 3 of the node NODE. The jobs note their runs in the file `mail`.
require "sidekiq"
require "sidekiq/api"

Redis.silence_deprecations = true
port = ENV.fetch("REDIS_PORTS").split[Integer(ENV.fetch("NODE")) - 1]
Sidekiq.redis = {url: "redis://127.0.0.1:#{port}/3"}
Sidekiq.options[:poll_interval_average] = 1

class Letter
  include Sidekiq::Worker

  def perform(text) = File.write("mail", "#{text} #{Time.now.to_f}\n", mode: "a")
end

class Bounce
  include Sidekiq::Worker
  sidekiq_options queue: "urgent", retry: 1
  sidekiq_retry_in { 1 }

  def perform(name, failures)
    Letter.new.perform(name)
    raise "no such address" if runs(name).size <= failures
  end
end

def runs(prefix) = File.exist?("mail") ? File.readlines("mail").grep(/^#{prefix}/).map(&:split) : []

def eventually(what)
  deadline = Time.now + 90
  sleep 0.2 until yield || (Time.now > deadline && abort("never: #{what}"))
  puts " " * 10 + what
end

def check
  eventually("two processes send heartbeats") { Sidekiq::ProcessSet.new.size == 2 }
  100.times { |number| Letter.perform_async("letter#{number}") }
  Sidekiq::Client.push_bulk("class" => Letter, "args" => (100...300).map { |number| ["letter#{number}"] })
  began = Time.now.to_f
  Letter.perform_in(3, "soon")
  late = Letter.perform_in(3600, "late")
  Bounce.perform_async("once", 1)
  Bounce.perform_async("always", 9)
  eventually("300 jobs ran once each") { runs("letter").size == 300 && runs("letter").uniq(&:first).size == 300 }
  eventually("a scheduled job has waited") { runs("soon").any? { |_, time| time.to_f >= began + 3 } }
  eventually("one job succeeded when it was retried, and one is dead") do
    runs("once").size == 2 && Sidekiq::DeadSet.new.map(&:args) == [["always", 9]]
  end
  Sidekiq::ScheduledSet.new.find_job(late).add_to_queue
  eventually("a scheduled job was found and enqueued") { runs("late").size == 1 }
  eventually("the statistics count 306 runs and 3 failures") do
    stats = Sidekiq::Stats.new
    [stats.processed, stats.failed, stats.enqueued, stats.scheduled_size, stats.retry_size, stats.dead_size] == [306, 3, 0, 0, 0, 1]
  end
  abort "the queues are wrong" unless Sidekiq::Queue.all.map(&:name) == %w[default urgent]
  Sidekiq::ProcessSet.new.each(&:stop!)
  eventually("both processes were stopped through the database") { Sidekiq::ProcessSet.new.size == 0 }
end
