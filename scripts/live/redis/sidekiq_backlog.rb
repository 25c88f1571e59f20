# Sidekiq has many dead jobs that are too old to keep. The transaction that adds the next one removes them.
require 'sidekiq'
require 'sidekiq/api'

# All three replicas do the work on this machine's cores.
Sidekiq.configure_client { |config| config.redis = { url: "redis://127.0.0.1:#{ENV['REDIS_PORTS'].split.last}/0", network_timeout: 180 } }

def job(number)
  Sidekiq.dump_json(class: 'Mail', args: [number], queue: 'default', jid: format('%024x', number), retry_count: 25,
                    error_class: 'Net::ReadTimeout', error_message: 'the mail server did not answer', failed_at: number)
end

if ARGV == ['fill']
  (1..Integer(ENV['JOBS'])).each_slice(25_000) { |some| Sidekiq.redis { |redis| redis.zadd('dead', some.map { |n| [n, job(n)] }) } }
  exit
end

dead = Sidekiq::DeadSet.new
abort 'the dead jobs are missing' if dead.size < Integer(ENV['JOBS'])
began = Time.now
dead.kill(job(0), notify_failure: false)
puts "DeadSet#kill: #{(Time.now - began).round(1)}s"
abort "#{dead.size} dead jobs are left" unless dead.map(&:args) == [[0]]
