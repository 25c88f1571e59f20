# Sidekiq in redis-failover.sh, on the node NODE. As a program, it enqueues the jobs FIRST to LAST.
require "sidekiq"

Redis.silence_deprecations = true
port = ENV.fetch("REDIS_PORTS").split[Integer(ENV.fetch("NODE")) - 1]
Sidekiq.redis = {url: "redis://127.0.0.1:#{port}/0"}
Sidekiq.logger.level = Logger::WARN

class Note
  include Sidekiq::Worker

  def perform(number) = File.write("runs", "#{number}\n", mode: "a")
end

if $PROGRAM_NAME == __FILE__
  Integer(ARGV[0]).upto(Integer(ARGV[1])) do |number|
    Note.perform_async(number)
    File.write("acknowledged", "#{number}\n", mode: "a")
  rescue Redis::BaseError => error
    File.write("unacknowledged", "#{number} #{error.class} #{error.message.split.first}\n", mode: "a")
    sleep 1
  end
end
